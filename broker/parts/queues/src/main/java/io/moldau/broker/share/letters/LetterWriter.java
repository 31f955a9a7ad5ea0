package io.moldau.broker.share.letters;

import io.moldau.broker.log.segment.ColdRead;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.ReadRequest;
import io.moldau.broker.partition.ReadResult;
import io.moldau.broker.partition.Reader;
import io.moldau.broker.partition.Role;
import io.moldau.broker.share.DeadLetters;
import io.moldau.broker.share.letters.LetterTopics.Target;
import io.moldau.config.ShareSettings;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.WriteDeadLettersRequest;
import io.moldau.protocol.message.WriteDeadLettersResponse;
import io.moldau.protocol.runtime.Loop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** Writes the dead letters of one loop's partitions, one batch at a time for each call. Owned by that loop. */
public final class LetterWriter implements DeadLetters {
    static final int TIMEOUT_MS = 5_000;

    /** An election, or the creation of the topic, is over by then and raises no alarm. */
    static final long ALARM_AFTER_MS = 5_000;

    /** An attempt that has written no batch for this long fails. The next one writes all its letters again. */
    static final long GIVE_UP_MS = 60_000;

    private static final long FIRST_PAUSE_MS = 20;
    private static final long MAX_PAUSE_MS = 1_000;
    private static final int UNKNOWN = -1;

    /** The way to the leaders of the targets. */
    public interface Leaders {
        /** Sends letters to a broker; {@code done} runs once on the caller's loop, now or later. */
        void send(int leader, WriteDeadLettersRequest request, Consumer<WriteDeadLettersResponse> done);
    }

    private final Loop loop;
    private final LetterPorts ports;
    private final Leaders leaders;

    public LetterWriter(Loop loop, LetterPorts ports, Leaders leaders) {
        this.loop = loop;
        this.ports = ports;
        this.leaders = leaders;
    }

    @Override
    public boolean areWantedBy(String group) {
        return !ports.settings().apply(group).deadLetterTopic().isEmpty();
    }

    @Override
    public void write(String group, Partition source, List<Letter> letters, Consumer<Boolean> done) {
        var attempt = new Attempt(group, source, List.copyOf(letters), done);
        loop.execute(() -> attempt.step(false));
    }

    private final class Attempt {
        private final String group;
        private final Partition source;
        private final Consumer<Boolean> done;
        private List<Letter> left;
        private String topic = "";

        /** The epoch in which the source was last seen to lead. */
        private int epoch;

        private long progressMs = ports.clock().monotonicMs();
        private long pauseMs = FIRST_PAUSE_MS;

        /** Falls when the target refuses a batch that its limit allows: its codec can make a batch larger. */
        private int maxBytes = Integer.MAX_VALUE;

        Attempt(String group, Partition source, List<Letter> letters, Consumer<Boolean> done) {
            this.group = group;
            this.source = source;
            this.left = letters;
            this.done = done;
            this.epoch = source.role().leaderEpoch();
        }

        /**
         * Whether the offsets still mean the same records. A replica may truncate its log while another broker leads,
         * and none has led between two successive epochs.
         */
        private boolean hasLedThroughout() {
            if (source.role() instanceof Role.Leader leader && leader.leaderEpoch() - epoch <= 1) {
                epoch = leader.leaderEpoch();
                return true;
            }
            return false;
        }

        /** Writes the next batch. Settings and leaders may have changed since the last one. */
        void step(boolean isLoaded) {
            ShareSettings settings = ports.settings().apply(group);
            String wanted = settings.deadLetterTopic();
            if (left.isEmpty() || wanted.isEmpty() || !hasLedThroughout()) {
                ports.alarm().onEnd(group, source.id());
                done.accept(left.isEmpty() || wanted.isEmpty());
                return;
            }
            topic = wanted;
            if (topic.equals(source.id().topic())) {
                retry("the group consumes that topic, so each letter that fails would cause another");
                return;
            }
            Target target;
            try {
                target = ports.topics().target(topic, source.id().partition());
            } catch (ApiException e) {
                retry(String.valueOf(e.getMessage()));
                return;
            }
            var batch = new LetterBatch(
                    group,
                    source.id(),
                    left,
                    Math.min(maxBytes, target.maxBatchBytes()),
                    ports.clock().wallMs());
            if (settings.copiesDeadLetters()) {
                read(target, batch, isLoaded);
            } else {
                batch.addBelow(Long.MAX_VALUE, null);
                send(target, batch);
            }
        }

        private void read(Target target, LetterBatch batch, boolean isLoaded) {
            long offset = left.get(0).firstOffset();
            ReadResult result = source.reads()
                    .read(new ReadRequest(
                            Reader.CONSUMER,
                            offset,
                            UNKNOWN,
                            UNKNOWN,
                            UNKNOWN,
                            LetterBatch.BYTES,
                            true,
                            isLoaded,
                            UNKNOWN));
            LogSlice slice = result.slice();
            ColdRead cold = slice.coldRead();
            if (result.hasRecords()) {
                int maxDecompressedBytes = source.log().maxConvertedBytes();
                ports.conversionThreads().run(() -> copy(slice, batch, maxDecompressedBytes), loop, (same, failure) -> {
                    if (!hasLedThroughout()) {
                        step(false);
                    } else if (failure != null) {
                        retry("the records cannot be read: " + failure);
                    } else {
                        send(target, batch);
                    }
                });
            } else if (cold != null) {
                ports.readThreads()
                        .run(() -> cold.load(LetterBatch.BYTES, true, false), loop, (bytes, failure) -> step(true));
            } else if (offset < result.logStartOffset()) {
                batch.addBelow(result.logStartOffset(), LetterBatch.GONE);
                send(target, batch);
            } else if (result.isError() && result.error() != ErrorCode.OFFSET_OUT_OF_RANGE) {
                retry("the records cannot be read: " + result.error());
            } else if (slice.isPending()) {
                retry("the records have not come from the bucket");
            } else {
                // Compaction has emptied the end of the log, or an unclean election has cut it off.
                long end = source.log().endOffset();
                batch.addBelow(offset >= end ? Long.MAX_VALUE : result.highWatermark(), LetterBatch.GONE);
                send(target, batch);
            }
        }

        private void send(Target target, LetterBatch batch) {
            if (batch.isEmpty()) {
                retry("the records cannot be read yet");
                return;
            }
            byte[] bytes = batch.build();
            List<Letter> rest = batch.rest();
            var request = new WriteDeadLettersRequest(topic, target.id().partition(), TIMEOUT_MS, bytes);
            leaders.send(target.leader(), request, response -> {
                ErrorCode error = ErrorCode.of(response.errorCode());
                if (error == ErrorCode.NONE) {
                    left = rest;
                    progressMs = ports.clock().monotonicMs();
                    pauseMs = FIRST_PAUSE_MS;
                    step(false);
                    return;
                } else if (error == ErrorCode.MESSAGE_TOO_LARGE || error == ErrorCode.RECORD_LIST_TOO_LARGE) {
                    maxBytes = bytes.length - bytes.length / 8;
                }
                retry(Objects.requireNonNullElse(response.errorMessage(), error.toString()));
            });
        }

        private void retry(String cause) {
            long failingMs = ports.clock().monotonicMs() - progressMs;
            if (failingMs >= ALARM_AFTER_MS) {
                ports.alarm().onFailure(group, source.id(), topic, cause);
            }
            if (failingMs >= GIVE_UP_MS) {
                done.accept(false);
            } else {
                loop.schedule(pauseMs, () -> step(false));
                pauseMs = Math.min(MAX_PAUSE_MS, 2 * pauseMs);
            }
        }
    }

    private static LetterBatch copy(LogSlice slice, LetterBatch batch, int maxDecompressedBytes) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
        try (slice) {
            slice.read(0, bytes);
        }
        batch.addCopies(bytes.flip(), maxDecompressedBytes);
        return batch;
    }
}
