package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.CoordinatorKind;
import io.moldau.broker.coordinator.Journal;
import io.moldau.broker.coordinator.RecordFormat;
import io.moldau.broker.coordinator.group.common.GroupMetric;
import io.moldau.broker.coordinator.group.common.ShardContext;
import io.moldau.broker.coordinator.group.consumer.ConsumerPorts;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.GroupRecordFormat;
import io.moldau.broker.coordinator.group.record.StoredGroups;
import io.moldau.broker.coordinator.group.share.ShareGroupPorts;
import io.moldau.config.GroupConfig;
import io.moldau.config.ShareSettings;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.metrics.Counters;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.Map;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** The group coordinators, whose logs are the partitions of {@code __consumer_offsets}. Any thread. */
public final class GroupCoordinatorKind implements CoordinatorKind<GroupRecord, StoredGroups, GroupShard> {

    public static final String TOPIC = "__consumer_offsets";

    private final RecordFormat<GroupRecord> format = new GroupRecordFormat();
    private final GroupConfig config;
    private final ConsumerPorts consumers;
    private final ShareGroupPorts shares;
    private final Clock clock;
    private final Supplier<? extends RandomGenerator> randoms;
    private final Counters<GroupMetric> metrics = new Counters<>(GroupMetric.class);
    private volatile Map<String, Long> deletedAtMs = Map.of();

    /** Creates a kind whose share groups have the default settings. */
    public GroupCoordinatorKind(
            GroupConfig config, ConsumerPorts consumers, Clock clock, Supplier<? extends RandomGenerator> randoms) {
        this(config, consumers, withDefaults(consumers), clock, randoms);
    }

    /**
     * Creates the kind.
     *
     * @param randoms supplies a generator of member ids for each coordinator, on the coordinator's loop
     */
    public GroupCoordinatorKind(
            GroupConfig config,
            ConsumerPorts consumers,
            ShareGroupPorts shares,
            Clock clock,
            Supplier<? extends RandomGenerator> randoms) {
        this.consumers = consumers;
        this.shares = shares;
        this.config = config;
        this.clock = clock;
        this.randoms = randoms;
    }

    private static ShareGroupPorts withDefaults(ConsumerPorts consumers) {
        ShareSettings defaults = ShareSettings.of(Map.of());
        return new ShareGroupPorts(
                consumers.image(), consumers.features(), id -> defaults, consumers.disconnectTimeoutMs());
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
                shares);
        shard.begin();
        shard.onDeletedTopics(deletedAtMs);
        return shard;
    }
}
