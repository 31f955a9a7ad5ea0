package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The offsets of share groups on whole brokers, which have no permission but ClusterAction on each other. */
@ExtendWith(QuietLog.class)
class ShareOffsetsStoriesTest {
    private final AuthorizingCluster cluster = new AuthorizingCluster(1);

    private void produce(int records, String settings) {
        for (int i = 0; i < records; i++) {
            assertThat(cluster.errors(ApiKey.PRODUCE, 9, settings)).isEmpty();
        }
    }

    private Set<ErrorCode> alter(String settings) {
        return cluster.errors(ApiKey.ALTER_SHARE_GROUP_OFFSETS, 0, settings);
    }

    private Set<ErrorCode> delete(String settings) {
        return cluster.errors(ApiKey.DELETE_SHARE_GROUP_OFFSETS, 0, settings);
    }

    private String describe(String settings) {
        return cluster.ask(ApiKey.DESCRIBE_SHARE_GROUP_OFFSETS, 1, settings);
    }

    @Test
    void lagIsKnownRightAfterAReset() {
        produce(5, "");
        assertThat(describe("")).contains("startOffset=-1, leaderEpoch=0, lag=-1, errorCode=0");

        assertThat(alter("startOffset=2")).isEmpty();
        assertThat(describe("")).contains("startOffset=2, leaderEpoch=0, lag=3, errorCode=0");
        assertThat(cluster.ask(ApiKey.DESCRIBE_SHARE_GROUP_OFFSETS, 0, "topics=null"))
                .contains("startOffset=2,");

        assertThat(alter("startOffset=99")).isEmpty();
        assertThat(describe("topics=null")).contains("startOffset=99, leaderEpoch=0, lag=0,");
    }

    @Test
    void theLagOfAGroupThatReadsCommittedEndsAtTheFirstOpenTransaction() {
        produce(2, "");
        // The sample batch is producer 7's.
        for (int i = 0; i < 7; i++) {
            cluster.ask(ApiKey.INIT_PRODUCER_ID, 1, "transactionalId=null");
        }
        assertThat(cluster.ask(ApiKey.INIT_PRODUCER_ID, 1, "transactionTimeoutMs=900000"))
                .contains("producerId=7,");
        assertThat(cluster.errors(ApiKey.ADD_PARTITIONS_TO_TXN, 3, "v3AndBelowProducerId=7"))
                .isEmpty();
        produce(1, "records=transactional");
        assertThat(alter("startOffset=0")).isEmpty();
        assertThat(describe("")).contains("lag=3,");

        assertThat(cluster.errors(
                        ApiKey.INCREMENTAL_ALTER_CONFIGS,
                        1,
                        "resourceType=32 resourceName=g name=share.isolation.level value=read_committed"))
                .isEmpty();
        cluster.world.runFor(1_000);

        assertThat(describe("")).contains("lag=2,");
    }

    @Test
    void whatDoesNotExistIsNamed() {
        assertThat(delete("")).containsExactly(ErrorCode.GROUP_ID_NOT_FOUND);
        assertThat(alter("topicName=t2")).containsExactly(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(alter("partitionIndex=-1")).containsExactly(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(alter("startOffset=-2")).containsExactly(ErrorCode.INVALID_REQUEST);
        assertThat(delete("")).containsExactly(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);

        assertThat(alter("startOffset=1")).isEmpty();
        assertThat(delete("")).isEmpty();
        assertThat(describe("topics=null")).contains("topics=[]");
    }

    @Test
    void aGroupWithMembersKeepsItsOffsets() {
        assertThat(alter("startOffset=1")).isEmpty();
        assertThat(cluster.errors(ApiKey.SHARE_GROUP_HEARTBEAT, 1, "")).isEmpty();

        assertThat(alter("startOffset=0")).containsExactly(ErrorCode.NON_EMPTY_GROUP);
        assertThat(delete("")).containsExactly(ErrorCode.NON_EMPTY_GROUP);
        assertThat(describe("")).contains("startOffset=1,");
    }

    @Test
    void anAssignedPartitionIsListedBeforeItsFirstFetch() {
        assertThat(cluster.errors(ApiKey.SHARE_GROUP_HEARTBEAT, 1, "")).isEmpty();

        assertThat(describe("topics=null")).contains(cluster.topicId(), "startOffset=-1, leaderEpoch=0, lag=-1,");
    }

    @Test
    void aTopicThatTheClientMayNotDescribeIsLeftOut() {
        assertThat(alter("startOffset=1")).isEmpty();
        cluster.allowAllBut(Permission.DESCRIBE_TOPIC);

        assertThat(describe("topics=null")).contains("topics=[]");
        assertThat(describe("")).contains("startOffset=-1,").doesNotContain(cluster.topicId());
    }

    @Test
    void aTopicThatIsCreatedAgainHasNoOffsets() {
        assertThat(alter("startOffset=1")).isEmpty();
        assertThat(cluster.errors(ApiKey.DELETE_TOPICS, 5, "")).isEmpty();
        cluster.world.runFor(2_000);
        cluster.ask(ApiKey.METADATA, 12, "");
        cluster.world.runFor(2_000);

        assertThat(describe("")).contains(cluster.topicId(), "startOffset=-1,");
    }
}
