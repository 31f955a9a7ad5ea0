package io.moldau.sim.plant;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.IncrementalAlterConfigsRequest;
import io.moldau.protocol.message.KeepShareStatesRequest;
import io.moldau.protocol.message.KeepShareStatesResponse;
import io.moldau.protocol.message.ShareAcknowledgeRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;

/** Bugs of the brokers' share groups. */
public final class SpoilsQueues {
    private static final byte GAP = 0;
    private static final byte ACCEPT = 1;
    private static final byte RELEASE = 2;
    private static final byte REJECT = 3;

    private SpoilsQueues() {}

    /** A leader takes a release for an acceptance. */
    public static Plant finishingReleasedRecords() {
        return mistaking(RELEASE, ACCEPT);
    }

    /** A leader gives a rejected record up without its dead letter. */
    public static Plant skippingDeadLetters() {
        return mistaking(REJECT, GAP);
    }

    /** A leader's locks last half as long as it says. */
    public static Plant endingLocksEarly() {
        return misreading("share.record.lock.duration.ms", value -> Integer.toString(Integer.parseInt(value) / 2));
    }

    /** A leader overlooks the isolation level. */
    public static Plant deliveringAbortedRecords() {
        return misreading("share.isolation.level", value -> "read_uncommitted");
    }

    /** A leader counts one delivery too few. */
    public static Plant overrunningTheLimit() {
        return misreading("share.delivery.count.limit", value -> Integer.toString(Integer.parseInt(value) + 1));
    }

    /** A new leader starts from the first state that it has ever read: as if later writes were confirmed and lost. */
    public static Plant readingAnOldState() {
        return new FrameEditor(ApiKey.KEEP_SHARE_STATES) {
            private final Map<Integer, Object> first = new HashMap<>();

            @Override
            ApiMessage editResponse(String from, String to, ApiMessage request, ApiMessage response) {
                var calls = ((KeepShareStatesRequest) request).calls();
                KeepShareStatesResponse answer = (KeepShareStatesResponse) response;
                var replies = new ArrayList<>(answer.replies());
                for (int i = 0; i < replies.size(); i++) {
                    var reply = replies.get(i);
                    Object state = reply.state();
                    if (state != null) {
                        replies.set(
                                i,
                                Rows.with(
                                        reply,
                                        "state",
                                        first.computeIfAbsent(calls.get(i).partition(), any -> state)));
                    }
                }
                return Rows.with(answer, "replies", replies);
            }
        };
    }

    private static Plant mistaking(byte sent, byte understood) {
        return new FrameEditor(ApiKey.SHARE_ACKNOWLEDGE) {
            @Override
            ApiMessage editRequest(String from, String to, ApiMessage request) {
                ShareAcknowledgeRequest all = (ShareAcknowledgeRequest) request;
                return each(
                        all,
                        "topics",
                        all.topics(),
                        topic -> each(
                                topic,
                                "partitions",
                                topic.partitions(),
                                row -> each(
                                        row,
                                        "acknowledgementBatches",
                                        row.acknowledgementBatches(),
                                        run -> each(
                                                run,
                                                "acknowledgeTypes",
                                                run.acknowledgeTypes(),
                                                type -> type == sent ? understood : type))));
            }
        };
    }

    private static Plant misreading(String key, UnaryOperator<String> change) {
        return new FrameEditor(ApiKey.INCREMENTAL_ALTER_CONFIGS) {
            @Override
            ApiMessage editRequest(String from, String to, ApiMessage request) {
                IncrementalAlterConfigsRequest all = (IncrementalAlterConfigsRequest) request;
                return each(
                        all,
                        "resources",
                        all.resources(),
                        resource -> each(
                                resource,
                                "configs",
                                resource.configs(),
                                config -> config.name().equals(key)
                                        ? Rows.with(
                                                config, "value", change.apply(Objects.requireNonNull(config.value())))
                                        : config));
            }
        };
    }

    private static <R extends Record, E> R each(R row, String field, List<E> elements, UnaryOperator<E> change) {
        return Rows.with(row, field, elements.stream().map(change).toList());
    }
}
