package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.FakeJournal;
import io.moldau.broker.coordinator.group.common.GroupKind;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.GroupRecordFormat;
import io.moldau.broker.coordinator.group.record.StoredGroups;
import io.moldau.config.GroupConfig;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.DescribeGroupsResponse.DescribedGroup;
import io.moldau.protocol.message.OffsetCommitRequest;
import io.moldau.protocol.message.OffsetCommitRequest.OffsetCommitRequestPartition;
import io.moldau.protocol.message.OffsetCommitRequest.OffsetCommitRequestTopic;
import io.moldau.protocol.message.OffsetCommitResponse;
import io.moldau.protocol.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import io.moldau.protocol.message.OffsetFetchRequest.OffsetFetchRequestTopics;
import io.moldau.protocol.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A group coordinator over a log in memory, in virtual time. */
public final class GroupFixture {

    public static final int DELAY_MS = 3_000;
    public static final int RETENTION_CHECK_MS = 600_000;
    public static final long RETENTION_MS = 7 * 86_400_000L;
    public static final String GROUP = "crew";

    public final Timeline scheduler = new Timeline();
    public final SimLoop loop = scheduler.loop("groups");
    public final FakeSurroundings cluster = new FakeSurroundings();
    public final GroupConfig config;
    private final Function<FakeSurroundings, List<GroupKind.Factory>> kinds;
    private final SplittableRandom random = new SplittableRandom(1);

    private final GroupRecordFormat format = new GroupRecordFormat();
    public FakeJournal<GroupRecord> journal;
    public StoredGroups state = new StoredGroups();
    public GroupShard shard;

    public GroupFixture() {
        this(Integer.MAX_VALUE);
    }

    public GroupFixture(int maxSize) {
        this(maxSize, cluster -> List.of());
    }

    /** A coordinator with further kinds of group. */
    public GroupFixture(int maxSize, Function<FakeSurroundings, List<GroupKind.Factory>> kinds) {
        this.kinds = kinds;
        config = new GroupConfig(DELAY_MS, 6_000, 1_800_000, maxSize, 16, RETENTION_MS, RETENTION_CHECK_MS);
        journal = new FakeJournal<>(format, state);
        shard = begin();
    }

    private GroupShard begin() {
        GroupCoordinatorKind kind = new GroupCoordinatorKind(config, cluster.ports(), scheduler.clock(), random::split);
        kinds.apply(cluster).forEach(kind::register);
        Reply<GroupShard> begun = new Reply<>();
        loop.call(() -> begun.accept(kind.begin(new TopicPartition(kind.topic(), 7), state, journal, loop)));
        return begun.get();
    }

    /** Stops the coordinator, and starts another one on the same log. */
    public void failOver() {
        loop.call(shard::end);
        failOverTo(journal.log());
    }

    /** Starts another coordinator on this log, without stopping the one before. */
    public void failOverTo(List<GroupRecord> log) {
        state = new StoredGroups();
        journal = new FakeJournal<>(format, state, log);
        shard = begin();
    }

    public TestMember member(String clientId) {
        return new TestMember(this, clientId, null);
    }

    public TestMember staticMember(String instanceId) {
        return new TestMember(this, "client", instanceId);
    }

    public DescribedGroup describe() {
        Reply<DescribedGroup> described = new Reply<>();
        loop.call(() -> shard.describe(GROUP, described));
        return described.get();
    }

    public String state() {
        return describe().groupState();
    }

    public ErrorCode deleteGroup() {
        Reply<ErrorCode> deleted = new Reply<>();
        loop.call(() -> shard.deleteGroup(GROUP, deleted));
        return deleted.get();
    }

    /** Commits without being a member. */
    public ErrorCode commitSimply(String topic, int partition, long offset) {
        return onlyError(commit(OffsetCommitRequest.builder()
                .groupId(GROUP)
                .topics(List.of(topic(topic, partition, offset, "")))
                .build()));
    }

    public Reply<OffsetCommitResponse> commit(OffsetCommitRequest request) {
        return commit(request, 9);
    }

    public Reply<OffsetCommitResponse> commit(OffsetCommitRequest request, int version) {
        Reply<OffsetCommitResponse> reply = new Reply<>();
        loop.call(() -> shard.commitOffsets(request, version, reply));
        return reply;
    }

    public static OffsetCommitRequestTopic topic(String topic, int partition, long offset, @Nullable String metadata) {
        return new OffsetCommitRequestTopic(
                topic,
                List.of(OffsetCommitRequestPartition.builder()
                        .partitionIndex(partition)
                        .committedOffset(offset)
                        .committedMetadata(metadata)
                        .build()));
    }

    public static ErrorCode onlyError(Reply<OffsetCommitResponse> reply) {
        return ErrorCode.of(reply.get().topics().get(0).partitions().get(0).errorCode());
    }

    /** The committed offset of a partition, or −1. */
    public long committed(String topic, int partition) {
        OffsetFetchRequestGroup asked = OffsetFetchRequestGroup.builder()
                .groupId(GROUP)
                .topics(List.of(new OffsetFetchRequestTopics(topic, List.of(partition))))
                .build();
        return fetch(asked).get().topics().get(0).partitions().get(0).committedOffset();
    }

    public Reply<OffsetFetchResponseGroup> fetch(OffsetFetchRequestGroup request) {
        Reply<OffsetFetchResponseGroup> reply = new Reply<>();
        loop.call(() -> shard.fetchOffsets(request, false, reply));
        return reply;
    }
}
