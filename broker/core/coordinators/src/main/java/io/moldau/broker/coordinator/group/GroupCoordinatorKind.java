package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.CoordinatorKind;
import io.moldau.broker.coordinator.Journal;
import io.moldau.broker.coordinator.RecordFormat;
import io.moldau.broker.coordinator.group.common.GroupKind;
import io.moldau.broker.coordinator.group.common.GroupMetric;
import io.moldau.broker.coordinator.group.common.ShardContext;
import io.moldau.broker.coordinator.group.consumer.ConsumerPorts;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.GroupRecordFormat;
import io.moldau.broker.coordinator.group.record.StoredGroups;
import io.moldau.config.GroupConfig;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.metrics.Counters;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** The group coordinators, whose logs are the partitions of {@code __consumer_offsets}. Any thread. */
public final class GroupCoordinatorKind implements CoordinatorKind<GroupRecord, StoredGroups, GroupShard> {

    public static final String TOPIC = "__consumer_offsets";

    private final RecordFormat<GroupRecord> format = new GroupRecordFormat();
    private final GroupConfig config;
    private final ConsumerPorts consumers;
    private final Clock clock;
    private final Supplier<? extends RandomGenerator> randoms;
    private final Counters<GroupMetric> metrics = new Counters<>(GroupMetric.class);
    private volatile List<GroupKind.Factory> registered = List.of();
    private volatile Map<String, Long> deletedAtMs = Map.of();

    /**
     * Creates the kind.
     *
     * @param randoms supplies a generator of member ids for each coordinator, on the coordinator's loop
     */
    public GroupCoordinatorKind(
            GroupConfig config, ConsumerPorts consumers, Clock clock, Supplier<? extends RandomGenerator> randoms) {
        this.consumers = consumers;
        this.config = config;
        this.clock = clock;
        this.randoms = randoms;
    }

    /**
     * Adds a kind of group to the classic and the consumer kind. The thread that builds the broker calls this before the
     * logs are opened: a coordinator that has begun keeps the kinds that it has.
     */
    public void register(GroupKind.Factory factory) {
        List<GroupKind.Factory> all = new ArrayList<>(registered);
        all.add(factory);
        registered = all;
    }

    /** Notes what each coordinator that begins from now on gets for {@link GroupShard#onDeletedTopics}. */
    public void onDeletedTopics(Map<String, Long> deletedAtMs) {
        this.deletedAtMs = deletedAtMs;
    }

    /** The metrics of all groups. */
    public Counters<GroupMetric> metrics() {
        return metrics;
    }

    @Override
    public String topic() {
        return TOPIC;
    }

    @Override
    public RecordFormat<GroupRecord> format() {
        return format;
    }

    @Override
    public StoredGroups emptyState() {
        return new StoredGroups();
    }

    @Override
    public GroupShard begin(TopicPartition partition, StoredGroups state, Journal<GroupRecord> journal, Loop loop) {
        loop.assertOnLoop();
        GroupShard shard = new GroupShard(
                new ShardContext(partition, state, journal, loop, clock, randoms.get(), config, metrics),
                consumers,
                registered);
        shard.begin();
        shard.onDeletedTopics(deletedAtMs);
        return shard;
    }
}
