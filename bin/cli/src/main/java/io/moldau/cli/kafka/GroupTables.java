package io.moldau.cli.kafka;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.GroupDescription;
import io.moldau.admin.GroupDescription.Epochs;
import io.moldau.admin.GroupDescription.MemberDescription;
import io.moldau.admin.ShareOffset;
import io.moldau.protocol.api.MemberStatus;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.GroupReport;
import io.moldau.report.PartitionLag;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The tables of {@code kafka-consumer-groups --describe}: for a classic group those of Kafka 3.9, and for a group of
 * the consumer protocol those of Kafka 4.3; and the tables of {@code kafka-share-groups --describe}.
 */
record GroupTables(Admin admin, GroupDescription group, boolean isVerbose) {

    /** A table whose columns depend on the group. */
    private static final class Table<T> {
        private record Column<T>(String title, int width, Function<T, @Nullable Object> value) {}

        private final List<Column<T>> columns = new ArrayList<>();

        void add(String title, int width, Function<T, @Nullable Object> value) {
            columns.add(new Column<>(title, width, value));
        }

        Columns of(List<T> rows) {
            Columns table = new Columns(
                    columns.stream().mapToInt(Column::width).toArray(),
                    columns.stream().map(Column::title).toArray(String[]::new));
            for (T row : rows) {
                table.row(columns.stream().map(each -> each.value().apply(row)).toArray());
            }
            return table;
        }
    }

    Columns offsets() {
        GroupReport report = GroupReport.inRecords(admin, group);
        Table<PartitionLag> table = new Table<>();
        table.add("GROUP", 15, lag -> name());
        table.add("TOPIC", 15, lag -> lag.partition().topic());
        table.add("PARTITION", 10, lag -> lag.partition().partition());
        if (isVerbose && group.epochs() != null) {
            Map<TopicPartition, Integer> epochs = Futures.await(admin.groups().committedLeaderEpochs(name()));
            table.add("LEADER-EPOCH", 15, lag -> epochs.get(lag.partition()));
        }
        table.add("CURRENT-OFFSET", 15, PartitionLag::committed);
        table.add("LOG-END-OFFSET", 15, PartitionLag::end);
        table.add("LAG", 15, PartitionLag::distance);
        table.add("CONSUMER-ID", 15, lag -> ofOwner(report, lag, MemberDescription::memberId));
        table.add("HOST", 15, lag -> ofOwner(report, lag, MemberDescription::host));
        table.add("CLIENT-ID", 0, lag -> ofOwner(report, lag, MemberDescription::clientId));
        return table.of(report.lags().all());
    }

    private static @Nullable String ofOwner(
            GroupReport report, PartitionLag lag, Function<MemberDescription, String> value) {
        MemberDescription owner = report.owners().get(lag.partition());
        return owner == null ? null : value.apply(owner);
    }

    Columns members() {
        Table<MemberDescription> table = new Table<>();
        table.add("GROUP", 15, member -> name());
        table.add("CONSUMER-ID", 15, MemberDescription::memberId);
        if (group.members().stream().anyMatch(member -> member.instanceId() != null)) {
            table.add("GROUP-INSTANCE-ID", 15, member -> Objects.requireNonNullElse(member.instanceId(), ""));
        }
        table.add("HOST", 15, MemberDescription::host);
        table.add("CLIENT-ID", 15, MemberDescription::clientId);
        table.add("#PARTITIONS", 15, member -> member.assignment().size());
        Epochs epochs = group.epochs();
        if (!isVerbose) {
            table.add("", 0, member -> "");
        } else if (epochs == null) {
            table.add("ASSIGNMENT", 0, member -> byTopic(member.assignment(), "%s(%s)", ", "));
        } else {
            table.add("CURRENT-EPOCH", 15, member -> status(member).epoch());
            table.add("CURRENT-ASSIGNMENT", 20, member -> compact(member.assignment()));
            table.add("TARGET-EPOCH", 15, member -> epochs.target());
            table.add("TARGET-ASSIGNMENT", 20, member -> compact(status(member).target()));
            if (hasMember(true) && hasMember(false)) {
                table.add(
                        "UPGRADED", 0, member -> !Objects.equals(status(member).isClassic(), true));
            }
        }
        return table.of(group.members());
    }

    private boolean hasMember(boolean isClassic) {
        return group.members().stream()
                .anyMatch(member -> Objects.equals(status(member).isClassic(), isClassic));
    }

    private static MemberStatus status(MemberDescription member) {
        return Objects.requireNonNull(member.status(), "a group with epochs has the status of each member");
    }

    /** Such as {@code orders:0,1;payments:0}; null for none. */
    private static @Nullable String compact(List<TopicPartition> partitions) {
        return partitions.isEmpty() ? null : byTopic(partitions, "%s:%s", ";");
    }

    private static String byTopic(List<TopicPartition> partitions, String format, String separator) {
        return partitions.stream()
                .collect(Collectors.groupingBy(
                        TopicPartition::topic,
                        TreeMap::new,
                        Collectors.mapping(each -> Integer.toString(each.partition()), Collectors.joining(","))))
                .entrySet()
                .stream()
                .map(topic -> format.formatted(topic.getKey(), topic.getValue()))
                .collect(Collectors.joining(separator));
    }

    Columns state() {
        Epochs epochs = group.epochs();
        Table<GroupDescription> table = new Table<>();
        table.add("GROUP", epochs == null ? 25 : 15, row -> name());
        table.add("COORDINATOR (ID)", 25, row -> coordinator());
        table.add("ASSIGNMENT-STRATEGY", 20, GroupDescription::protocol);
        table.add("STATE", epochs == null ? 15 : 20, row -> row.listing().state());
        if (isVerbose && epochs != null) {
            table.add("GROUP-EPOCH", 15, row -> epochs.group());
            table.add("TARGET-ASSIGNMENT-EPOCH", 25, row -> epochs.target());
        }
        table.add("#MEMBERS", 0, row -> row.members().size());
        return table.of(List.of(group));
    }

    Columns shareOffsets(Map<TopicPartition, ShareOffset> offsets) {
        Table<Map.Entry<TopicPartition, ShareOffset>> table = new Table<>();
        table.add("GROUP", 15, row -> name());
        table.add("TOPIC", 15, row -> row.getKey().topic());
        table.add("PARTITION", 10, row -> row.getKey().partition());
        if (isVerbose) {
            Map<TopicPartition, Integer> epochs =
                    Futures.await(admin.groups().shares().leaderEpochs(name()));
            table.add(
                    "LEADER-EPOCH",
                    13,
                    row -> epochs.getOrDefault(row.getKey(), -1) < 0 ? null : epochs.get(row.getKey()));
        }
        table.add("START-OFFSET", 13, row -> row.getValue().startOffset());
        table.add("LAG", 0, row -> row.getValue().lag());
        return table.of(List.copyOf(new TreeMap<>(offsets).entrySet()));
    }

    Columns shareMembers() {
        Table<MemberDescription> table = new Table<>();
        table.add("GROUP", 15, member -> name());
        table.add("CONSUMER-ID", 15, MemberDescription::memberId);
        table.add("HOST", 15, MemberDescription::host);
        table.add("CLIENT-ID", 15, MemberDescription::clientId);
        table.add("#PARTITIONS", 12, member -> member.assignment().size());
        if (isVerbose) {
            table.add("MEMBER-EPOCH", 13, member -> status(member).epoch());
        }
        table.add("ASSIGNMENT", 0, member -> compact(member.assignment()));
        return table.of(group.members());
    }

    Columns shareState() {
        Epochs epochs = group.epochs();
        Table<GroupDescription> table = new Table<>();
        table.add("GROUP", 15, row -> name());
        table.add("COORDINATOR (ID)", 25, row -> coordinator());
        table.add("STATE", 15, row -> row.listing().state());
        if (isVerbose && epochs != null) {
            table.add("GROUP-EPOCH", 12, row -> epochs.group());
            table.add("ASSIGNMENT-EPOCH", 17, row -> epochs.target());
        }
        table.add("#MEMBERS", 0, row -> row.members().size());
        return table.of(List.of(group));
    }

    private String coordinator() {
        int id = group.listing().coordinator();
        String address = Futures.await(admin.cluster()).brokers().stream()
                .filter(broker -> broker.id() == id)
                .map(broker -> broker.host() + ":" + broker.port())
                .findFirst()
                .orElse("");
        return address + "  (" + id + ")";
    }

    private String name() {
        return group.listing().group();
    }
}
