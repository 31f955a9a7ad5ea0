package io.moldau.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.admin.GroupDescription.Epochs;
import io.moldau.admin.GroupDescription.MemberDescription;
import io.moldau.config.ClientConfig;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.MemberStatus;
import io.moldau.protocol.api.MemberStatus.Progress;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ConsumerGroupDescribeResponse;
import io.moldau.protocol.message.ConsumerGroupDescribeResponse.Assignment;
import io.moldau.protocol.message.ConsumerGroupDescribeResponse.DescribedGroup;
import io.moldau.protocol.message.ConsumerGroupDescribeResponse.Member;
import io.moldau.protocol.message.ConsumerGroupDescribeResponse.TopicPartitions;
import io.moldau.protocol.message.DescribeGroupsResponse;
import io.moldau.protocol.message.DescribeShareGroupOffsetsResponse;
import io.moldau.protocol.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup;
import io.moldau.protocol.message.FindCoordinatorResponse;
import io.moldau.protocol.message.MetadataResponse;
import io.moldau.protocol.message.MetadataResponse.MetadataResponseBroker;
import io.moldau.protocol.message.ShareGroupDescribeResponse;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.FakeBroker;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.network.SimTransport;
import io.moldau.sim.runtime.Timeline;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class GroupLookupTest {

    private static final int TARGET_EPOCH = 7;

    private final Timeline timeline = new Timeline();
    private final SimTransport transport = new SimTransport(timeline);
    private final FakeBroker broker = new FakeBroker(transport);

    @Test
    void aGroupOfTheConsumerProtocolHasEpochsAndTargets() {
        answerInTurn(group(Member.builder()
                .memberId("m")
                .memberEpoch(6)
                .memberType((byte) 0)
                .rackId("east")
                .subscribedTopicNames(List.of("payments", "orders"))
                .subscribedTopicRegex("")
                .assignment(orders(List.of(1, 0)))
                .targetAssignment(orders(List.of(0)))
                .build()));

        GroupDescription group = describe();

        TopicPartition kept = new TopicPartition("orders", 0);
        TopicPartition lost = new TopicPartition("orders", 1);
        assertThat(group.listing()).isEqualTo(new GroupListing("shop", "Reconciling", "consumer", "consumer", 1));
        assertThat(group.protocol()).isEqualTo("uniform");
        assertThat(group.epochs()).isEqualTo(new Epochs(8, TARGET_EPOCH));
        assertThat(group.members().get(0).assignment()).containsExactly(kept, lost);
        assertThat(group.members().get(0).status())
                .isEqualTo(new MemberStatus(
                        6,
                        true,
                        "east",
                        List.of("orders", "payments"),
                        null,
                        List.of(kept),
                        List.of(lost),
                        Progress.REVOKING));
    }

    @Test
    void aReconciliationWaitsForThoseWhoOwnWhatOthersNeed() {
        answerInTurn(group(
                member("settled", TARGET_EPOCH, List.of(0), List.of(0)),
                member("revoking", 6, List.of(1, 2), List.of(1)),
                member("behind", 6, List.of(3), List.of(3)),
                member("waiting", TARGET_EPOCH, List.of(), List.of(2, 5)),
                member("away", -2, List.of(4, 5), List.of(4))));

        GroupDescription group = describe();

        assertThat(group.members())
                .hasSize(Progress.values().length)
                .allSatisfy(member -> assertThat(
                                Objects.requireNonNull(member.status()).progress())
                        .hasToString(member.memberId()));
        assertThat(group.heldUpBy()).extracting(MemberDescription::memberId).containsExactly("revoking", "away");
    }

    @Test
    void withNothingToReleaseItWaitsForThoseWhoHaveNotHeard() {
        answerInTurn(group(
                member("settled", TARGET_EPOCH, List.of(0), List.of(0)), member("behind", 6, List.of(), List.of())));

        assertThat(describe().heldUpBy())
                .extracting(MemberDescription::memberId)
                .containsExactly("behind");
    }

    @Test
    void aBrokerWithoutTheRequestHasClassicGroups() {
        answerClassic(ErrorCode.NONE, "Stable");

        assertThat(describe().listing()).isEqualTo(new GroupListing("shop", "Stable", "", "classic", 1));
    }

    @Test
    void eitherRefusalLeadsToTheClassicRequest() {
        answerInTurn(refusal(ErrorCode.UNSUPPORTED_VERSION), refusal(ErrorCode.GROUP_ID_NOT_FOUND));
        answerClassic(ErrorCode.NONE, "Stable");

        assertThat(describe().listing().state()).isEqualTo("Stable");
        assertThat(describe().listing().state()).isEqualTo("Stable");
    }

    @Test
    void aGroupThatConvertsBetweenTheRequestsIsNotTakenForDead() {
        answerInTurn(refusal(ErrorCode.GROUP_ID_NOT_FOUND), group(member("m", 1, List.of(0), List.of(0))));
        answerClassic(ErrorCode.NONE, "Dead");

        assertThat(describe().members()).hasSize(1);
    }

    @Test
    void aGroupThatNeitherRequestFindsIsDead() {
        answerInTurn(refusal(ErrorCode.GROUP_ID_NOT_FOUND));
        answerClassic(ErrorCode.GROUP_ID_NOT_FOUND, "");

        assertThat(describe().isDead()).isTrue();
    }

    @Test
    void aGroupWithForbiddenTopicsIsNotTakenForDead() {
        answerInTurn(refusal(ErrorCode.TOPIC_AUTHORIZATION_FAILED));
        answerClassic(ErrorCode.NONE, "Dead");

        assertThatThrownBy(this::describe).hasMessageContaining("because of TOPIC_AUTHORIZATION_FAILED");
    }

    @Test
    void aLoadingCoordinatorIsAskedAgain() {
        answerInTurn(refusal(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS), group());

        assertThat(describe().listing().type()).isEqualTo("consumer");
    }

    @Test
    void aShareGroupIsFoundLast() {
        answerInTurn(refusal(ErrorCode.GROUP_ID_NOT_FOUND));
        answerClassic(ErrorCode.NONE, "Dead");
        var behind = ShareGroupDescribeResponse.Member.builder()
                .memberId("m")
                .memberEpoch(1)
                .assignment(new ShareGroupDescribeResponse.Assignment(
                        List.of(new ShareGroupDescribeResponse.TopicPartitions(Uuid.ZERO, "orders", List.of(1)))))
                .build();
        broker.on(
                ApiKey.SHARE_GROUP_DESCRIBE,
                (request, header) -> ShareGroupDescribeResponse.builder()
                        .groups(List.of(ShareGroupDescribeResponse.DescribedGroup.builder()
                                .groupState("Stable")
                                .assignmentEpoch(TARGET_EPOCH)
                                .members(List.of(behind))
                                .build()))
                        .build());

        GroupDescription group = describe();

        assertThat(group.listing()).isEqualTo(new GroupListing("shop", "Stable", "share", "share", 1));
        assertThat(group.members().get(0).assignment()).containsExactly(new TopicPartition("orders", 1));
        assertThat(group.heldUpBy()).isEmpty();
    }

    @Test
    void aShareGroupHasNoOffsetsWhileItsFeatureIsOff() {
        broker.on(
                ApiKey.DESCRIBE_SHARE_GROUP_OFFSETS,
                (request, header) -> DescribeShareGroupOffsetsResponse.builder()
                        .groups(List.of(DescribeShareGroupOffsetsResponseGroup.builder()
                                .errorCode(ErrorCode.UNSUPPORTED_VERSION.code())
                                .build()))
                        .build());

        var offsets =
                ask(groups -> groups.committedBy(List.of(new GroupListing("shop", "Empty", "share", "share", 1))));

        assertThat(offsets).isEqualTo(Map.of("shop", Map.of()));
    }

    private static DescribedGroup refusal(ErrorCode error) {
        return DescribedGroup.builder()
                .errorCode(error.code())
                .errorMessage("because of " + error.name())
                .build();
    }

    private static DescribedGroup group(Member... members) {
        return DescribedGroup.builder()
                .groupId("shop")
                .groupState("Reconciling")
                .groupEpoch(8)
                .assignmentEpoch(TARGET_EPOCH)
                .assignorName("uniform")
                .members(List.of(members))
                .build();
    }

    private static Member member(String id, int epoch, List<Integer> owned, List<Integer> target) {
        return Member.builder()
                .memberId(id)
                .memberEpoch(epoch)
                .assignment(orders(owned))
                .targetAssignment(orders(target))
                .build();
    }

    private static Assignment orders(List<Integer> partitions) {
        return new Assignment(List.of(TopicPartitions.builder()
                .topicName("orders")
                .partitions(partitions)
                .build()));
    }

    /** The last answer is repeated. */
    private void answerInTurn(DescribedGroup... answers) {
        AtomicInteger turn = new AtomicInteger();
        broker.on(
                ApiKey.CONSUMER_GROUP_DESCRIBE,
                (request, header) -> ConsumerGroupDescribeResponse.builder()
                        .groups(List.of(answers[Math.min(turn.getAndIncrement(), answers.length - 1)]))
                        .build());
    }

    private void answerClassic(ErrorCode error, String state) {
        broker.on(
                ApiKey.DESCRIBE_GROUPS,
                (request, header) -> DescribeGroupsResponse.builder()
                        .groups(List.of(DescribeGroupsResponse.DescribedGroup.builder()
                                .errorCode(error.code())
                                .groupState(state)
                                .build()))
                        .build());
    }

    private GroupDescription describe() {
        return ask(groups -> groups.describe("shop"));
    }

    private <T> T ask(Function<GroupAdmin, CompletableFuture<T>> question) {
        broker.on(
                        ApiKey.METADATA,
                        (request, header) -> MetadataResponse.builder()
                                .brokers(List.of(new MetadataResponseBroker(1, "localhost", broker.port(), null)))
                                .build())
                .on(
                        ApiKey.FIND_COORDINATOR,
                        (request, header) ->
                                FindCoordinatorResponse.builder().nodeId(1).build());
        ClientConfig config = ClientConfig.of(Map.of("bootstrap.servers", "localhost:" + broker.port()));
        ClusterClient client =
                new ClusterClient(config, false, transport, timeline.loop("client"), timeline.clock(), new Random(1));
        CompletableFuture<T> answer =
                question.apply(new ClusterGroups(new RequestRouter(client, timeline.clock(), config)));
        timeline.advanceUntil(answer::isDone, 1_000);
        return answer.join();
    }
}
