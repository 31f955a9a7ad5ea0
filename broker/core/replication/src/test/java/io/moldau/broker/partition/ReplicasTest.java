package io.moldau.broker.partition;

import static io.moldau.broker.partition.PartitionFixture.BROKER;
import static io.moldau.broker.partition.PartitionFixture.ONE;
import static io.moldau.broker.partition.PartitionFixture.TOPIC_ID;
import static io.moldau.broker.partition.PartitionFixture.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.log.Batches;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.DescribeLogEndsRequest;
import io.moldau.protocol.message.DescribeLogEndsRequest.LogEndTopic;
import io.moldau.protocol.message.DescribeLogEndsResponse;
import io.moldau.protocol.message.DescribeLogEndsResponse.LogEndPartitionResult;
import io.moldau.protocol.message.DescribeLogEndsResponse.LogEndTopicResult;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrPartitionState;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReplicasTest {

    private static final Uuid OTHER_ID = new Uuid(5, 6);

    private final PartitionFixture fixture = new PartitionFixture(2);

    private ErrorCode lead(TopicPartition id, Uuid topicId, int epoch) {
        return fixture.follow(id, topicId, epoch, BROKER, List.of(BROKER), List.of(BROKER));
    }

    private ErrorCode errorOf(TopicPartition id) {
        try {
            fixture.find(id);
            return ErrorCode.NONE;
        } catch (ApiException e) {
            return e.error();
        }
    }

    private @Nullable Uuid topicIdOf(TopicPartition id) {
        return fixture.find(id).log().topicId();
    }

    @Test
    void logsAreCreatedOnTheLoopsOfTheirPartitions() {
        fixture.lead(ZERO);
        fixture.lead(ONE);
        assertThat(fixture.partitions().shardOf(ZERO))
                .isNotSameAs(fixture.partitions().shardOf(ONE));
        assertThat(fixture.disk.paths())
                .contains("topic-0/partition.metadata", "topic-1/partition.metadata")
                .contains("topic-0/00000000000000000000.log");
        assertThat(topicIdOf(ZERO)).isEqualTo(TOPIC_ID);
    }

    @Test
    void aTopicWithTheSameNameAndAnotherIdIsRefused() {
        fixture.lead(ZERO);
        assertThat(lead(ZERO, OTHER_ID, 1)).isEqualTo(ErrorCode.INCONSISTENT_TOPIC_ID);
        assertThat(fixture.find(ZERO).role().leaderEpoch()).isZero();
        assertThat(lead(ZERO, Uuid.ZERO, 1)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aLogThatLostItsTopicIdGetsItBack() throws IOException {
        fixture.lead(ZERO);
        fixture.append(ZERO, Batches.of(1, 1), 1, 0);
        fixture.disk.delete("topic-0/partition.metadata");
        fixture.restart();
        assertThat(topicIdOf(ZERO)).isNull();
        assertThat(lead(ZERO, TOPIC_ID, 1)).isEqualTo(ErrorCode.NONE);
        assertThat(topicIdOf(ZERO)).isEqualTo(TOPIC_ID);
        assertThat(fixture.disk.paths()).contains("topic-0/partition.metadata");
        assertThat(lead(ZERO, OTHER_ID, 2)).isEqualTo(ErrorCode.INCONSISTENT_TOPIC_ID);
    }

    @Test
    void replicasFoundOnDiskWaitForTheController() {
        fixture.lead(ZERO);
        fixture.append(ZERO, Batches.of(3, 1), 1, 0);
        fixture.restart();
        Partition found = fixture.find(ZERO);
        assertThat(found.role()).isEqualTo(new Role.Unassigned());
        assertThat(fixture.append(ZERO, Batches.of(1, 1), 1, 0))
                .extracting(AppendReply::error)
                .containsExactly(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        fixture.lead(ZERO);
        assertThat(found.highWatermark()).isEqualTo(3);
    }

    @Test
    void aStoppedReplicaKeepsItsLog() {
        fixture.lead(ZERO);
        fixture.append(ZERO, Batches.of(3, 1), 1, 0);
        assertThat(fixture.stop(ZERO, 0, false)).isEqualTo(ErrorCode.NONE);
        assertThat(fixture.find(ZERO).role()).isEqualTo(new Role.Unassigned(0, 0));
        assertThat(lead(ZERO, TOPIC_ID, 0))
                .as("a partition that it was asked to stop")
                .isEqualTo(ErrorCode.STALE_CONTROLLER_EPOCH);
        assertThat(lead(ZERO, TOPIC_ID, 1)).isEqualTo(ErrorCode.NONE);
        assertThat(fixture.find(ZERO).highWatermark()).isEqualTo(3);
    }

    @Test
    void aDeletedReplicaCanBeCreatedAgain() {
        fixture.lead(ZERO);
        fixture.append(ZERO, Batches.of(3, 1), 1, 0);
        int[] woken = new int[1];
        fixture.find(ZERO).waiters(Reader.CONSUMER).add(() -> woken[0]++);
        assertThat(fixture.stop(ZERO, -2, true)).isEqualTo(ErrorCode.NONE);
        assertThat(woken[0]).isOne();
        assertThat(errorOf(ZERO)).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(fixture.disk.paths()).noneMatch(path -> path.startsWith("topic-0/"));
        assertThat(lead(ZERO, OTHER_ID, 0)).isEqualTo(ErrorCode.NONE);
        assertThat(fixture.find(ZERO).log().endOffset()).isZero();
        assertThat(fixture.stop(ONE, -2, true)).isEqualTo(ErrorCode.NONE);
    }

    /** The epoch is that of the last record, and not one in which the replica led without any. */
    @Test
    void aControllerLearnsWhereLogsEnd() {
        lead(ZERO, TOPIC_ID, 3);
        fixture.append(ZERO, Batches.of(5, 1), 1, 0);
        lead(ZERO, TOPIC_ID, 7);
        List<DescribeLogEndsResponse> responses = new ArrayList<>();
        fixture.controllerLoop.call(() -> fixture.replicas()
                .describeLogEnds(
                        DescribeLogEndsRequest.builder()
                                .topics(List.of(new LogEndTopic(ZERO.topic(), List.of(0, 1))))
                                .build(),
                        responses::add));
        fixture.scheduler.runReady();
        assertThat(responses)
                .containsExactly(DescribeLogEndsResponse.builder()
                        .topics(List.of(new LogEndTopicResult(
                                ZERO.topic(),
                                List.of(
                                        LogEndPartitionResult.builder()
                                                .partition(0)
                                                .lastLeaderEpoch(3)
                                                .endOffset(5)
                                                .minInSyncReplicas(1)
                                                .topicId(TOPIC_ID)
                                                .highestLeaderEpoch(7)
                                                .highWatermark(5)
                                                .build(),
                                        LogEndPartitionResult.builder()
                                                .partition(1)
                                                .errorCode(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code())
                                                .build()),
                                Uuid.ZERO)))
                        .build());
    }

    @Test
    void aStopOfAnOlderEpochIsFenced() {
        fixture.lead(ZERO);
        lead(ZERO, TOPIC_ID, 4);
        assertThat(fixture.stop(ZERO, 3, true)).isEqualTo(ErrorCode.FENCED_LEADER_EPOCH);
        assertThat(fixture.find(ZERO).role().leaderEpoch()).isEqualTo(4);
        assertThat(fixture.stop(ZERO, 4, true)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aCleanStopEndsFetchingAndParkedRequests() {
        fixture.follow(ZERO, TOPIC_ID, 0, 2, List.of(2), List.of(BROKER, 2));
        fixture.follow(ONE, TOPIC_ID, 0, BROKER, List.of(BROKER, 2), List.of(BROKER, 2));
        List<AppendReply> parked = fixture.append(ONE, Batches.of(1, 1), -1, 10_000);
        boolean[] done = new boolean[1];
        fixture.controllerLoop.execute(() -> fixture.replicas().shutDown(() -> done[0] = true));
        fixture.scheduler.runReady();
        assertThat(done[0]).isTrue();
        assertThat(fixture.fetchers.orders).isEmpty();
        assertThat(parked).extracting(AppendReply::error).containsExactly(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void anOfflineDirectoryIsReportedAsAStorageError() {
        fixture.lead(ZERO);
        fixture.disk.fail("write", new IOException("broken"));
        fixture.append(ZERO, Batches.of(1, 1), 1, 0);
        assertThat(lead(ZERO, TOPIC_ID, 1)).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
        assertThat(lead(ONE, TOPIC_ID, 0)).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
    }

    /** Only what this broker cannot have yet is made anew while one of its directories is offline. */
    @Test
    void noLogIsCreatedThatMayBeInAnOfflineDirectory() {
        SimDisk broken = new SimDisk("broken");
        fixture.disks.add(broken);
        broken.fail("list", new IOException("broken"));
        fixture.restart();
        LeaderAndIsrPartitionState.Builder led = LeaderAndIsrPartitionState.builder()
                .partitionIndex(0)
                .leader(BROKER)
                .isr(List.of(BROKER))
                .replicas(List.of(BROKER, 2));
        assertThat(fixture.follow(ZERO, TOPIC_ID, led.build())).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
        assertThat(fixture.follow(ZERO, TOPIC_ID, led.isNew(true).build())).isEqualTo(ErrorCode.NONE);

        LeaderAndIsrPartitionState.Builder added = LeaderAndIsrPartitionState.builder()
                .partitionIndex(1)
                .leader(2)
                .replicas(List.of(BROKER, 2))
                .addingReplicas(List.of(BROKER));
        assertThat(fixture.follow(ONE, TOPIC_ID, added.isr(List.of(BROKER, 2)).build()))
                .isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
        assertThat(fixture.follow(ONE, TOPIC_ID, added.isr(List.of(2)).build())).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aLeaderOnAFailedDirectoryServesReadsUntilAnotherLeads() {
        fixture.follow(ZERO, TOPIC_ID, 0, BROKER, List.of(BROKER, 2), List.of(BROKER, 2));
        fixture.append(ZERO, Batches.of(2, 1), 1, 0);
        List<AppendReply> parked = fixture.append(ZERO, Batches.of(1, 1), -1, 10_000);
        fixture.disk.fail("write", new IOException("broken"));
        fixture.append(ZERO, Batches.of(1, 1), 1, 0);
        assertThat(fixture.follow(ZERO, TOPIC_ID, 0, BROKER, List.of(BROKER, 2), List.of(BROKER, 2)))
                .as("the controller asks which replicas are lost")
                .isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
        assertThat(fixture.fetchAs(2, ZERO, 2, 0).error()).isEqualTo(ErrorCode.NONE);
        assertThat(parked).isEmpty();

        assertThat(fixture.follow(ZERO, TOPIC_ID, 1, 2, List.of(2), List.of(BROKER, 2)))
                .isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
        assertThat(fixture.find(ZERO).role()).isEqualTo(new Role.Unassigned(0, 0));
        assertThat(parked).extracting(AppendReply::error).containsExactly(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    /** Or the topic would count as deleted, and its files would come back with the repaired disk. */
    @Test
    void logsInAFailedDirectoryAreNotDeleted() {
        fixture.lead(ZERO);
        fixture.disk.fail("rename", new IOException("broken"));
        assertThat(fixture.stop(ZERO, -2, true)).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
        assertThat(fixture.stop(ZERO, -2, true)).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
    }

    @Test
    void aDeletionIsNotConfirmedWhileADirectoryThatFailedAtStartMayHaveTheFiles() {
        SimDisk broken = new SimDisk("broken");
        fixture.disks.add(broken);
        broken.fail("list", new IOException("broken"));
        fixture.restart();
        assertThat(fixture.stop(ZERO, -2, true)).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
    }

    @Test
    void replicasInAFailedDirectoryDoNotFetch() {
        fixture.follow(ZERO, TOPIC_ID, 0, 2, List.of(BROKER, 2), List.of(BROKER, 2));
        fixture.lead(ONE);
        fixture.disk.fail("write", new IOException("broken"));
        fixture.append(ONE, Batches.of(1, 1), 1, 0);
        fixture.controllerLoop.execute(fixture.partitions()::leaveFailedDirs);
        fixture.scheduler.runReady();
        assertThat(fixture.fetchers.orders).isEmpty();
        assertThat(fixture.find(ONE).role()).isInstanceOf(Role.Leader.class);
    }

    @Test
    void replicasReassignedWhileTheBrokerWasAwayAreDeleted() {
        fixture.lead(ZERO);
        fixture.lead(ONE);
        fixture.restart();
        fixture.describe(ZERO, 3, 2, List.of(2, 3));
        fixture.describe(ONE, 3, 2, List.of(2, BROKER));
        assertThat(errorOf(ZERO)).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(fixture.disk.paths()).noneMatch(path -> path.startsWith("topic-0/"));
        assertThat(errorOf(ONE)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aReplicaStaysWhileItsPartitionHasNoLeader() {
        fixture.lead(ZERO);
        fixture.restart();
        fixture.describe(ZERO, 3, -1, List.of(2, 3));
        assertThat(errorOf(ZERO)).isEqualTo(ErrorCode.NONE);
    }

    /** Until another broker leads, this copy may be the only complete one. */
    @Test
    void theLeaderKeepsItsLogAlthoughThePartitionIsAssignedToOthers() {
        fixture.lead(ZERO);
        fixture.describe(ZERO, 0, BROKER, List.of(2, 3));
        assertThat(errorOf(ZERO)).isEqualTo(ErrorCode.NONE);
    }

    /** A request may come late by a connection that the controller has given up. */
    @Test
    void aReplicaThatHasALaterRoleIsNotDeletedForOldMetadata() {
        lead(ZERO, TOPIC_ID, 4);
        fixture.describe(ZERO, 3, 2, List.of(2, 3));
        assertThat(errorOf(ZERO)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aNewTopicReplacesTheLogOfAnEarlierOneOfItsName() {
        fixture.lead(ZERO);
        fixture.append(ZERO, Batches.of(3, 1), 1, 0);
        fixture.restart();
        assertThat(fixture.create(ZERO, OTHER_ID)).isEqualTo(ErrorCode.NONE);
        assertThat(topicIdOf(ZERO)).isEqualTo(OTHER_ID);
        assertThat(fixture.find(ZERO).log().endOffset()).isZero();
    }

    @Test
    void aPartitionWithoutAReplicaHereIsLedElsewhere() {
        fixture.redirect.add(ONE);
        assertThat(errorOf(ONE)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(errorOf(ZERO)).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void readersByIdMustMeanTheSameTopic() {
        fixture.lead(ZERO);
        ReadRequest start = new ReadRequest(0, -1, -1, 100, true);
        assertThat(fixture.on(ZERO, shard -> shard.read(ZERO, TOPIC_ID, start)).error())
                .isEqualTo(ErrorCode.NONE);
        assertThat(fixture.on(ZERO, shard -> shard.read(ZERO, Uuid.ZERO, start)).error())
                .isEqualTo(ErrorCode.NONE);
        assertThat(fixture.on(ZERO, shard -> shard.read(ZERO, OTHER_ID, start)).error())
                .isEqualTo(ErrorCode.INCONSISTENT_TOPIC_ID);
        assertThatThrownBy(() -> fixture.partitions().shardOf(ZERO).find(ZERO))
                .as("off its loop")
                .isInstanceOf(IllegalStateException.class);
    }
}
