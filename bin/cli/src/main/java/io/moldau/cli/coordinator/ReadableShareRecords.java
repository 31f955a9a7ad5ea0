package io.moldau.cli.coordinator;

import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.ShareGroupRecord;
import io.moldau.broker.coordinator.group.record.ShareStateRecord;
import io.moldau.broker.coordinator.sharestate.ShareState;
import io.moldau.protocol.message.ShareMemberValue;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The readable form of the records of share groups. They name topics by id. */
final class ReadableShareRecords {
    private ReadableShareRecords() {}

    static ReadableRecord of(ShareGroupRecord record) {
        if (record instanceof ShareGroupRecord.Member of) {
            return named(record, "member/" + of.member(), of.value(), ReadableShareRecords::member);
        }
        return named(
                record,
                "epoch",
                ((ShareGroupRecord.Epochs) record).value(),
                value -> "epoch=" + value.epoch() + " target-epoch=" + value.assignmentEpoch());
    }

    static ReadableRecord of(ShareStateRecord record) {
        return named(
                record,
                "state/" + record.key().topicId() + ":" + record.key().partition(),
                record.stored(),
                stored -> "topic=" + stored.topic() + " leader-epoch=" + stored.leaderEpoch() + " "
                        + state(stored.state()));
    }

    private static <V> ReadableRecord named(
            GroupRecord record, String name, @Nullable V value, Function<V, String> content) {
        return new ReadableRecord(
                record.group(),
                "share/" + record.group() + "/" + name,
                value == null ? ReadableRecord.TOMBSTONE : content.apply(value));
    }

    private static String member(ShareMemberValue member) {
        return "epoch=" + member.epoch() + " client=" + member.clientId() + " topics="
                + String.join(",", member.topics())
                + " partitions="
                + member.assigned().stream()
                        .map(topic -> topic.topicId() + ":"
                                + topic.partitions().stream()
                                        .map(String::valueOf)
                                        .collect(Collectors.joining(",")))
                        .collect(Collectors.joining(";"));
    }

    /** Each range as {@code first-last:state:deliveries}. */
    private static String state(ShareState state) {
        return "start=" + state.startOffset() + " ranges="
                + state.ranges().stream()
                        .map(range -> range.firstOffset() + "-" + range.lastOffset() + ":"
                                + range.state().name().toLowerCase(Locale.ROOT) + ":" + range.deliveryCount())
                        .collect(Collectors.joining(","));
    }
}
