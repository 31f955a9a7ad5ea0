package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.security.acl.AuthorizerPort.Caller;
import io.moldau.broker.security.acl.AuthorizerPort.Question;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** An authorizer plug-in that is slow, hangs, throws or changes its mind. */
@ExtendWith(QuietLog.class)
class PluginStoriesTest {

    private static final ErrorCode DENIED = ErrorCode.TOPIC_AUTHORIZATION_FAILED;

    private final AuthorizingCluster cluster = AuthorizingCluster.withPlugin(1);
    private final World world = cluster.world;
    private final SimAuthorizer plugin = Objects.requireNonNull(world.authorizer());
    private final List<String> asked = new ArrayList<>();

    /** Decides for the client, and notes its questions. */
    private void decide(BiPredicate<Caller, Question> policy) {
        plugin.policy = (caller, question) -> {
            if (!cluster.isClient(caller)) {
                return true;
            }
            asked.add(question.operation() + " " + question.name());
            return policy.test(caller, question);
        };
    }

    @Test
    void aBatchDoesNotOvertakeOneThatWaitsForItsDecision() {
        AtomicInteger calls = new AtomicInteger();
        plugin.delayMs = () -> calls.incrementAndGet() == 1 ? 500 : 0;

        List<String> first = cluster.send(ApiKey.PRODUCE, 9, "");
        List<String> second = cluster.send(ApiKey.PRODUCE, 9, "");
        world.runFor(2_000);

        assertThat(first).singleElement().asString().contains("baseOffset=0");
        assertThat(second).singleElement().asString().contains("baseOffset=1");
    }

    @Test
    void aCallThatHangsIsDeniedAndItsLateGrantIsIgnored() {
        plugin.delayMs = () -> SimAuthorizer.TIMEOUT_MS + 500;

        assertThat(cluster.errors(ApiKey.PRODUCE, 9, "")).containsExactly(DENIED);
        world.runFor(2_000);

        assertThat(world.endOffset("t", 0)).isZero();
    }

    @Test
    void aRequestWaitsForOneTimeoutOnly() {
        AtomicInteger calls = new AtomicInteger();
        plugin.delayMs = () -> calls.incrementAndGet() * 2L * SimAuthorizer.TIMEOUT_MS;

        assertThat(cluster.errors(ApiKey.CREATE_TOPICS, 7, "name=u")).containsExactly(DENIED);

        assertThat(calls).hasValue(1);
    }

    @Test
    void aCallThatThrowsIsDeniedAndTheNextIsAskedAgain() {
        decide((caller, question) -> {
            throw new IllegalStateException("the policy source is down");
        });
        assertThat(cluster.errors(ApiKey.PRODUCE, 9, "")).containsExactly(DENIED);
        assertThat(world.endOffset("t", 0)).isZero();

        decide((caller, question) -> true);
        assertThat(cluster.errors(ApiKey.PRODUCE, 9, "")).isEmpty();
    }

    @Test
    void aBrokersRequestLosesItsConnectionOnAFailureAndIsRefusedOnADenial() {
        decide((caller, question) -> {
            throw new IllegalStateException("the policy source is down");
        });
        assertThat(cluster.ask(ApiKey.LEADER_AND_ISR, 4, "")).isEqualTo("DISCONNECTED");

        decide((caller, question) -> false);
        world.runFor(2_000);
        assertThat(cluster.errors(ApiKey.LEADER_AND_ISR, 4, ""))
                .containsExactly(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
    }

    @Test
    void aGrantIsRememberedForASecondAndForItsApiOnly() {
        decide((caller, question) -> true);
        assertThat(cluster.errors(ApiKey.METADATA, 12, "")).isEmpty();
        decide((caller, question) -> false);

        assertThat(cluster.errors(ApiKey.METADATA, 12, "")).isEmpty();
        assertThat(cluster.errors(ApiKey.LIST_OFFSETS, 7, "replicaId=-1")).containsExactly(DENIED);
        world.runFor(1_000);
        assertThat(cluster.errors(ApiKey.METADATA, 12, "")).containsExactly(DENIED);

        assertThat(asked).containsExactly("DESCRIBE t", "DESCRIBE t", "DESCRIBE t");
    }

    @Test
    void anAlternativeIsAskedOnlyAfterADenial() {
        decide((caller, question) -> true);
        cluster.ask(ApiKey.METADATA, 12, "name=u");
        assertThat(asked).containsExactly("DESCRIBE u", "CREATE kafka-cluster");

        asked.clear();
        decide((caller, question) -> question.name().equals("v"));
        cluster.ask(ApiKey.METADATA, 12, "name=v");
        assertThat(asked).containsExactly("DESCRIBE v", "CREATE kafka-cluster", "CREATE v");
    }

    @Test
    void aPatternShowsWhatThePluginLetsTheMemberDescribe() {
        decide((caller, question) -> !question.name().startsWith("__"));
        String member =
                "memberId=m instanceId=null subscribedTopicRegex=.* subscribedTopicNames=none topicPartitions=none rebalanceTimeoutMs=9000 serverAssignor=null";
        assertThat(cluster.errors(ApiKey.CONSUMER_GROUP_HEARTBEAT, 1, member)).isEmpty();
        world.runFor(2_000);

        assertThat(cluster.ask(ApiKey.CONSUMER_GROUP_HEARTBEAT, 1, member))
                .containsOnlyOnce("topicId=")
                .contains(cluster.topicId());
        assertThat(asked).contains("DESCRIBE __consumer_offsets");
    }

    @Test
    void aFailureTakesNoTopicsFromTheGroupOfAPattern() {
        decide((caller, question) -> true);
        String member =
                "memberId=m instanceId=null subscribedTopicRegex=t subscribedTopicNames=none topicPartitions=none rebalanceTimeoutMs=9000 serverAssignor=null";
        assertThat(cluster.errors(ApiKey.CONSUMER_GROUP_HEARTBEAT, 1, member)).isEmpty();
        world.runFor(15_000);

        decide((caller, question) -> {
            if (question.name().equals("t")) {
                throw new IllegalStateException("the policy source is down");
            }
            return true;
        });
        asked.clear();
        assertThat(cluster.ask(ApiKey.CONSUMER_GROUP_HEARTBEAT, 1, member)).contains(cluster.topicId());
        world.runFor(15_000);
        assertThat(asked).contains("DESCRIBE t");

        decide((caller, question) -> !question.name().equals("t"));
        assertThat(cluster.ask(ApiKey.CONSUMER_GROUP_HEARTBEAT, 1, member)).contains(cluster.topicId());
        world.runFor(2_000);
        assertThat(cluster.ask(ApiKey.CONSUMER_GROUP_HEARTBEAT, 1, member)).doesNotContain(cluster.topicId());
    }

    @Test
    void aListingDoesNotOmitWhatThePluginHasFailedOn() {
        assertThat(cluster.errors(ApiKey.OFFSET_COMMIT, 2, "committedOffset=42"))
                .isEmpty();
        decide((caller, question) -> {
            if (question.name().equals("t")) {
                throw new IllegalStateException("the policy source is down");
            }
            return true;
        });

        assertThat(cluster.errors(ApiKey.OFFSET_FETCH, 8, "topics=null"))
                .containsExactly(ErrorCode.GROUP_AUTHORIZATION_FAILED);
        assertThat(cluster.ask(ApiKey.METADATA, 12, "topics=null")).isEqualTo("DISCONNECTED");
    }

    @Test
    void clientsAreSentAwayUntilThePluginIsReady() {
        plugin.ready = new CompletableFuture<>();
        assertThat(cluster.ask(ApiKey.PRODUCE, 9, "")).isEqualTo("DISCONNECTED");

        plugin.ready.complete(null);
        world.runFor(2_000);
        assertThat(cluster.ask(ApiKey.PRODUCE, 9, "")).contains("baseOffset=0");
    }

    @Test
    void aBrokerEndsIfThePluginFailsToStart() {
        plugin.ready = new CompletableFuture<>();
        SimNode node = world.broker(1);
        node.restart();
        world.runUntil(() -> node.broker() != null, 60_000, "the broker starts");

        plugin.ready.completeExceptionally(new IllegalStateException("no rules"));

        world.runUntil(() -> !node.isRunning(), 1_000, "the broker ends");
        assertThat(node.refusals()).singleElement().asString().contains("SimAuthorizer has failed to start");
    }

    @Test
    void aCommitFromALostConnectionDoesNotReplaceALaterOne() {
        String commit = "generationIdOrMemberEpoch=-1 groupInstanceId=null committedOffset=";
        AtomicInteger calls = new AtomicInteger();
        plugin.delayMs = () -> calls.incrementAndGet() == 1 ? 5_000 : 0;

        List<String> lost = cluster.send(ApiKey.OFFSET_COMMIT, 8, commit + 1);
        world.runFor(100);
        world.network().reset("client", world.broker(1).host());
        world.runFor(1_000);
        assertThat(cluster.errors(ApiKey.OFFSET_COMMIT, 8, commit + 2)).isEmpty();
        world.runFor(6_000);

        assertThat(lost).containsExactly("DISCONNECTED");
        assertThat(cluster.ask(ApiKey.OFFSET_FETCH, 7, "")).contains("committedOffset=2");
    }

    @Test
    void aBatchWithoutAcksOutlivesItsConnection() {
        plugin.delayMs = () -> 500;

        cluster.send(ApiKey.PRODUCE, 9, "acks=0");
        world.runFor(100);
        world.network().reset("client", world.broker(1).host());
        world.runFor(2_000);

        assertThat(world.endOffset("t", 0)).isOne();
    }
}
