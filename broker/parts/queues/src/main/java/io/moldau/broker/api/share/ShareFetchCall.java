package io.moldau.broker.api.share;

import io.moldau.broker.api.share.ShareTarget.Source;
import io.moldau.broker.network.Request;
import io.moldau.broker.partition.TopicMetric;
import io.moldau.broker.share.Acknowledgement;
import io.moldau.broker.share.AcquireLimits;
import io.moldau.broker.share.Acquired;
import io.moldau.broker.share.ShareShard;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ShareFetchRequest;
import io.moldau.protocol.message.ShareFetchResponse;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The steps of one share fetch, on the loop of its session: changes the session, acknowledges, acquires, and answers.
 *
 * <p>Records are acquired after the acknowledgements are stored. The response waits for these anyway; so the new locks
 * begin later, and the old ones have made room.
 */
final class ShareFetchCall {
    /** The default request timeout of clients: a later response would have no receiver. */
    private static final int MAX_WAIT_MS = 30_000;

    /** The higher of the two modes of acquisition (KIP-1206). */
    static final byte RECORD_LIMIT = 1;

    private final Request request;
    private final ShareFetchRequest body;
    private final AcknowledgeOperation acknowledgements;
    private final int maxBytes;
    private final ShareSession session;
    private final DeliveryPorts ports;
    private final Loop loop;
    private final ShareFetchAnswer answer = new ShareFetchAnswer();

    /** With {@code maxBytes} of 0 the fetch gets no records, as when its client is above its quota. */
    ShareFetchCall(
            Request request,
            ShareFetchRequest body,
            AcknowledgeOperation acknowledgements,
            int maxBytes,
            ShareSession session,
            DeliveryPorts ports) {
        this.request = request;
        this.body = body;
        this.acknowledgements = acknowledgements;
        this.maxBytes = maxBytes;
        this.session = session;
        this.ports = ports;
        this.loop = request.on(session.loop);
    }

    static int waitMs(ShareFetchRequest body) {
        return Math.max(0, Math.min(body.maxWaitMs(), MAX_WAIT_MS));
    }

    /** Any thread. */
    void start() {
        loop.run(() -> {
            if (body.shareSessionEpoch() != ShareSession.OPENING) {
                session.admit(body.shareSessionEpoch());
            }
            whenIdle(this::authorize);
        });
    }

    private void whenIdle(Runnable step) {
        session.whenIdle(() -> loop.run(step));
    }

    private boolean isFinal() {
        return body.shareSessionEpoch() == ShareSession.FINAL;
    }

    private void authorize() {
        if (!isFinal()) {
            session.update(body);
        }
        List<ShareTarget> targets = isFinal() || body.isRenewAck() ? List.of() : session.targets();
        ReadableTopics.decide(
                request,
                loop,
                ports.image().get(),
                () -> Stream.concat(
                        acknowledgements.partitions(), targets.stream().map(target -> target.id)),
                topics -> acknowledge(targets, topics));
    }

    private void acknowledge(List<ShareTarget> targets, ReadableTopics topics) {
        Runnable next = isFinal()
                ? () -> session.close(() -> loop.run(this::respond))
                : () -> whenIdle(() -> acquire(session.stillHas(targets) ? targets : List.of(), topics));
        if (acknowledgements.isEmpty()) {
            next.run();
        } else {
            acknowledgements.run(request, loop, session.member, topics, ports, results -> {
                results.forEach(answer::acknowledged);
                next.run();
            });
        }
    }

    private void acquire(List<ShareTarget> targets, ReadableTopics topics) {
        List<ShareTarget> admitted = new ArrayList<>(targets.size());
        for (ShareTarget target : targets) {
            ErrorCode refusal = topics.refusal(target.id);
            if (refusal == ErrorCode.NONE) {
                admitted.add(target);
            } else {
                target.mustReport = true;
                answer.failed(target.id, refusal);
            }
        }
        if (admitted.isEmpty() || body.maxRecords() <= 0 || maxBytes <= 0) {
            respond();
            return;
        }
        List<Source> inTurn = new ArrayList<>(admitted.size());
        admitted.forEach(target -> inTurn.add(sourceOf(target, topics)));
        Collections.rotate(inTurn, -session.nextTurn(inTurn.size()));
        var limits = new AcquireLimits(
                body.maxRecords(), body.batchSize(), maxBytes, true, body.shareAcquireMode() == RECORD_LIMIT);
        var operation = new AcquireOperation(
                request,
                inTurn,
                limits,
                body.minBytes(),
                waitMs(body),
                results -> loop.run(() -> onAcquired(admitted, results, topics)));
        session.becomeBusy(operation::hurry);
        request.loop().run(() -> request.onAbandoned(operation::hurry));
        operation.start();
    }

    private Source sourceOf(ShareTarget target, ReadableTopics topics) {
        if (target.source == null) {
            TopicPartition partition = topics.named(target.id);
            ShareShard shard = ports.shards().apply(partition);
            ShareMember member = session.member;
            target.source = new Source(partition, shard, shard.attach(member.keyOf(target.id), partition, member.id()));
        }
        return target.source;
    }

    private void onAcquired(List<ShareTarget> admitted, Map<Source, Acquired> results, ReadableTopics topics) {
        session.becomeIdle();
        Set<String> named = new HashSet<>();
        Set<String> failed = new HashSet<>();
        for (ShareTarget target : admitted) {
            Source source = sourceOf(target, topics);
            String topic = source.partition.topic();
            Acquired acquired = results.get(source);
            ErrorCode error = acquired == null ? ErrorCode.NONE : acquired.error();
            named.add(topic);
            if (error != ErrorCode.NONE) {
                failed.add(topic);
                answer.failed(target.id, forMembers(error));
            } else if (acquired != null) {
                ports.metrics()
                        .of(topic)
                        .add(TopicMetric.BYTES_OUT, acquired.slice().sizeInBytes());
                answer.acquired(target.id, acquired);
            } else if (target.mustReport) {
                answer.name(target.id);
            }
            target.mustReport = error != ErrorCode.NONE;
        }
        ports.count(TopicMetric.SHARE_FETCH_REQUESTS, named);
        ports.count(TopicMetric.FAILED_SHARE_FETCH_REQUESTS, failed);
        request.respond(response(), () -> {
            answer.closeSlices();
            session.loop.run(() -> admitted.forEach(target -> giveBack(target, results)));
        });
    }

    /** Apache's consumer throws at a coordinator's errors in a partition, and fetches again after these. */
    private static ErrorCode forMembers(ErrorCode error) {
        return switch (error) {
            case COORDINATOR_NOT_AVAILABLE -> ErrorCode.NOT_LEADER_OR_FOLLOWER;
            case GROUP_ID_NOT_FOUND,
                    MESSAGE_TOO_LARGE,
                    CLUSTER_AUTHORIZATION_FAILED,
                    INVALID_GROUP_ID,
                    INVALID_REQUEST,
                    UNSUPPORTED_VERSION -> ErrorCode.UNKNOWN_SERVER_ERROR;
            default -> error;
        };
    }

    /** Releases records that the member never gets, unless the end of the session has released them. */
    private void giveBack(ShareTarget target, Map<Source, Acquired> results) {
        Source source = target.source;
        Acquired acquired = results.get(source);
        if (source == null || acquired == null || acquired.isEmpty() || session.hasReleased()) {
            return;
        }
        ShareMember member = session.member;
        List<Acknowledgement> releases = acquired.ranges().stream()
                .map(range -> new Acknowledgement(
                        range.firstOffset(), range.lastOffset(), new byte[] {Acknowledgement.RELEASE}))
                .toList();
        source.shard
                .loop()
                .run(() -> source.shard.acknowledge(
                        member.keyOf(target.id), source.partition, member.id(), releases, (error, message) -> {}));
    }

    private void respond() {
        request.respond(response());
    }

    private ShareFetchResponse response() {
        return answer.response(
                new CurrentLeaders(ports.image().get(), request.listener()), ports.lockDurationMs(session.member));
    }
}
