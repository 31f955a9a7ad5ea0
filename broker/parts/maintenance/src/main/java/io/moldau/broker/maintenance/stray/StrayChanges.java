package io.moldau.broker.maintenance.stray;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.checkpoint.StrayNote;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.recovery.LogSummary;
import io.moldau.broker.log.store.StrayDirectories;
import io.moldau.broker.maintenance.stray.Strays.Found;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.StrayAction;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.AlterStrayRequest;
import io.moldau.protocol.runtime.Loop;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out this broker's steps when an operator adopts or discards a stray, one at a time. Owned by the store's loop,
 * on which its futures complete.
 */
public final class StrayChanges {

    private static final Logger LOG = LoggerFactory.getLogger(StrayChanges.class);

    /** As long as the name of a directory may be. */
    private static final int MAX_ALIAS_CHARS = 255;

    private final StrayContext context;
    private final Strays strays;
    private final StrayAlarm alarm;

    private CompletableFuture<?> last = CompletableFuture.completedFuture(true);

    public StrayChanges(StrayContext context, Strays strays, StrayAlarm alarm) {
        this.context = context;
        this.strays = strays;
        this.alarm = alarm;
    }

    /** The loop on which {@link #apply} is called. */
    public Loop loop() {
        return context.loop();
    }

    /** Carries out a request after the earlier ones. The future fails with an {@link ApiException} that says why not. */
    public CompletableFuture<?> apply(AlterStrayRequest request) {
        last = last.handle((value, error) -> request)
                .thenCompose(this::begin)
                // The change is made, also if the directories cannot be listed now.
                .thenCompose(done -> alarm.refresh().handle((value, error) -> true));
        return last;
    }

    private CompletableFuture<Boolean> begin(AlterStrayRequest request) {
        TopicPartition partition = new TopicPartition(request.topic(), request.partition());
        return switch (StrayAction.of(request.action())) {
            case CHOOSE ->
                change(request, stray -> choose(stray, alias(request)), stray -> stray.download(alias(request)));
            case DISCARD -> change(request, stray -> discard(requireSetAside(stray)), BucketStray::discard);
            case SET_ASIDE -> {
                requireSuspended(partition, request);
                yield call(partition, done -> context.replicas().setAside(partition, replacedBy(request), done));
            }
            case ADOPT -> find(request).thenCompose(stray -> adopt(requireSetAside(stray), partition, request));
        };
    }

    private CompletableFuture<Found> find(AlterStrayRequest request) {
        return strays.find()
                .thenApply(all -> all.stream()
                        .filter(stray -> stray.logDir().equals(request.logDir())
                                && stray.directory().equals(request.directory()))
                        .findFirst()
                        .orElseThrow(
                                () -> refusal("there is no stray " + request.directory() + " in " + request.logDir())));
    }

    private CompletableFuture<Boolean> change(
            AlterStrayRequest request,
            Function<Found, CompletableFuture<Boolean>> onDisk,
            Function<BucketStray, CompletableFuture<Boolean>> inBucket) {
        return strays.inBucket()
                .thenCompose(all -> all.stream()
                        .filter(each -> each.description().logDir().equals(request.logDir())
                                && each.description().directory().equals(request.directory()))
                        .findFirst()
                        .map(stray -> CompletableFuture.completedFuture(stray)
                                .thenComposeAsync(inBucket, stray.leader().loop())
                                .whenCompleteAsync((done, error) -> {}, context.loop()))
                        .orElseGet(() -> find(request).thenCompose(onDisk)));
    }

    private static String alias(AlterStrayRequest request) {
        String alias = request.alias();
        if (alias.length() > MAX_ALIAS_CHARS || LogSummary.partitionOf(alias) == null) {
            throw refusal("an alias has to be the name of a log's directory");
        }
        return alias;
    }

    private CompletableFuture<Boolean> choose(Found stray, String alias) {
        Disk disk = context.disk(stray.logDir());
        return context.inBackground(() -> {
                    StrayDirectories.giveAlias(disk, stray.directory(), alias);
                    return LogSummary.isStray(stray.directory());
                })
                .thenCompose(aside -> aside ? CompletableFuture.completedFuture(true) : setAside(stray, disk));
    }

    private CompletableFuture<Boolean> setAside(Found stray, Disk disk) {
        TopicPartition partition = stray.partition();
        String reason = Objects.requireNonNull(stray.reason());
        Log open = context.store().find(partition);
        if (open != null && open.dir().name().equals(stray.logDir())) {
            return call(partition, done -> context.replicas().setAside(partition, reason, done));
        }
        StrayNote note = new StrayNote(partition, context.clock().wallMs(), 0, true, reason);
        return context.inBackground(() -> {
            StrayDirectories.setAside(disk, stray.directory(), note, context.random());
            return true;
        });
    }

    private CompletableFuture<Boolean> adopt(Found stray, TopicPartition partition, AlterStrayRequest request) {
        requireSuspended(partition, request);
        return call(
                partition,
                done -> context.replicas()
                        .adopt(partition, stray.logDir(), stray.directory(), request.topicId(), done));
    }

    private CompletableFuture<Boolean> discard(Found stray) {
        Disk disk = context.disk(stray.logDir());
        return context.inBackground(() -> {
            StrayDirectories.delete(disk, stray.directory(), stray.partition(), context.random());
            LOG.warn("{} in {} is deleted: an operator has discarded it", stray.directory(), stray.logDir());
            return true;
        });
    }

    /**
     * A log is replaced only in the leader epoch in which the controller has taken the leader away, so a late request
     * does no harm. The client repeats a request that is ahead of this broker's metadata or settings.
     */
    private void requireSuspended(TopicPartition partition, AlterStrayRequest request) {
        MetadataImage image = context.metadata().get();
        TopicMetadata topic = image.topic(partition.topic());
        PartitionMetadata known = image.partition(partition.topic(), partition.partition());
        if (topic == null || known == null || !topic.id().equals(request.topicId())) {
            throw new ApiException(ErrorCode.UNKNOWN_TOPIC_ID, "it knows no " + partition + " with this topic id");
        } else if (known.leaderEpoch() < request.leaderEpoch()) {
            throw new ApiException(
                    ErrorCode.UNKNOWN_LEADER_EPOCH, "it has not heard yet that " + partition + " has no leader");
        } else if (known.leaderEpoch() > request.leaderEpoch() || known.hasLeader()) {
            throw refusal("the leader of " + partition + " has changed meanwhile");
        } else if (!context.configs().apply(partition.topic()).isUnconfirmed()) {
            // Retention would remove the adopted records at once.
            throw new ApiException(
                    ErrorCode.REQUEST_TIMED_OUT, "it has not heard yet that the settings of the topic are unconfirmed");
        }
    }

    private static String replacedBy(AlterStrayRequest request) {
        return "an operator has adopted another log in its place, in leader epoch " + request.leaderEpoch();
    }

    private static Found requireSetAside(Found stray) {
        if (!LogSummary.isStray(stray.directory())) {
            throw refusal(stray.directory() + " is not set aside");
        }
        return stray;
    }

    private static ApiException refusal(String why) {
        return new ApiException(ErrorCode.INVALID_REQUEST, why);
    }

    private CompletableFuture<Boolean> call(TopicPartition partition, Consumer<Consumer<ErrorCode>> step) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        step.accept(error -> context.loop().run(() -> {
            if (error == ErrorCode.NONE) {
                result.complete(true);
            } else {
                result.completeExceptionally(new ApiException(
                        error, "it cannot move the log of " + partition + " (" + error + "); its server.log says why"));
            }
        }));
        return result;
    }
}
