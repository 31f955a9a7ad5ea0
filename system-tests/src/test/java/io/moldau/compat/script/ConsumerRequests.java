package io.moldau.compat.script;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ConsumerGroupDescribeRequest;
import io.moldau.protocol.message.ConsumerGroupDescribeResponse;
import io.moldau.protocol.message.ConsumerGroupHeartbeatRequest;
import io.moldau.protocol.message.ConsumerGroupHeartbeatResponse;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** ConsumerGroupHeartbeat and ConsumerGroupDescribe. */
final class ConsumerRequests {
    private static final int REBALANCE_TIMEOUT_MS = 600_000;

    private final Play play;

    ConsumerRequests(Play play) {
        this.play = play;
    }

    /**
     * The verb chooses the fields, and options replace them: {@code beat} has none, {@code ack} reports the last
     * assignment as owned, {@code full} and {@code join} have all, {@code leave} has epoch -1 and {@code pause} -2.
     */
    String heartbeat(Member member, Step step) throws IOException {
        String verb = step.verb();
        boolean joins = verb.equals("join");
        boolean isFull = joins || verb.equals("full");
        int epoch = member.epochOf(
                step,
                switch (verb) {
                    case "join" -> 0;
                    case "leave" -> -1;
                    case "pause" -> -2;
                    default -> member.epoch;
                });
        String role = step.nullable("owned", joins ? "" : isFull || verb.equals("ack") ? "assigned" : null);
        Set<TopicPartition> owned = role == null ? null : member.partitions(role);
        String topics = step.nullable("topics", isFull && !step.has("regex") ? "six" : null);
        var request = ConsumerGroupHeartbeatRequest.builder()
                .groupId(play.group(step))
                .memberId(play.memberId(member, step))
                .memberEpoch(epoch)
                .instanceId(step.nullable("instance", member.instanceId))
                .rackId(step.nullable("rack", null))
                .rebalanceTimeoutMs(step.number("rebalance", isFull ? REBALANCE_TIMEOUT_MS : -1))
                .subscribedTopicNames(topics == null ? null : Step.split(topics))
                .subscribedTopicRegex(step.nullable("regex", null))
                .serverAssignor(step.nullable("assignor", null))
                .topicPartitions(owned == null ? null : withIds(owned))
                .build();
        var response = member.wire.call(request, step.number("v", 1), ConsumerGroupHeartbeatResponse::read);
        if (response.errorCode() != 0) {
            return Answers.error(response.errorCode(), response.errorMessage());
        }
        if (epoch <= 0) {
            member.dropAll();
            member.instanceId = request.instanceId();
        } else if (owned != null) {
            member.report(owned);
        }
        return accept(member, response);
    }

    private List<ConsumerGroupHeartbeatRequest.TopicPartitions> withIds(Set<TopicPartition> partitions) {
        return Answers.byTopic(
                partitions,
                (topic, numbers) -> new ConsumerGroupHeartbeatRequest.TopicPartitions(
                        play.stage().id(topic), numbers));
    }

    private String accept(Member member, ConsumerGroupHeartbeatResponse response) {
        if (response.memberId() != null) {
            play.identify(member, response.memberId());
        }
        member.advanceTo(response.memberEpoch());
        String answer = response.memberId() + " epoch=" + response.memberEpoch();
        if (response.memberEpoch() >= 0 && response.heartbeatIntervalMs() <= 0) {
            answer += " without an interval";
        }
        var assignment = response.assignment();
        if (assignment == null) {
            return answer;
        }
        Set<TopicPartition> partitions = new TreeSet<>();
        for (var topic : assignment.topicPartitions()) {
            String name = play.stage().name(topic.topicId());
            topic.partitions().forEach(number -> partitions.add(new TopicPartition(name, number)));
        }
        return answer + " " + play.assign(member, partitions);
    }

    /** Lets the named members acknowledge in turn, often enough for a hand-over; then tells what each has. */
    String settle(Step step) throws IOException {
        StringBuilder answer = new StringBuilder();
        for (int round = 0; round < 3; round++) {
            for (String name : step.arguments()) {
                String one = heartbeat(play.member(name), new Step(step.line(), name + " ack", "", ""));
                if (!one.contains("epoch=") || one.contains("ALSO")) {
                    answer.append(one).append("; ");
                }
            }
        }
        answer.append(described(play.member("").wire, step).get(0).groupState());
        for (String name : step.arguments()) {
            answer.append(' ').append(name).append(Answers.counts(play.member(name).assigned));
        }
        return answer.toString();
    }

    /** With {@code show=all}, also what the members have said about themselves. */
    String describe(Wire wire, Step step) throws IOException {
        return described(wire, step).stream()
                .map(group -> text(group, step))
                .sorted()
                .collect(Collectors.joining(" | "));
    }

    private List<ConsumerGroupDescribeResponse.DescribedGroup> described(Wire wire, Step step) throws IOException {
        var request = new ConsumerGroupDescribeRequest(step.list("groups", play.group(step)), step.has("operations"));
        return wire.call(request, step.number("v", 1), ConsumerGroupDescribeResponse::read)
                .groups();
    }

    private String text(ConsumerGroupDescribeResponse.DescribedGroup group, Step step) {
        if (group.errorCode() != 0) {
            return group.groupId() + " " + Answers.error(group.errorCode(), group.errorMessage());
        }
        List<TopicPartition> targets = group.members().stream()
                .flatMap(member -> partitions(member.targetAssignment()).stream())
                .toList();
        return "%s epoch=%d assignmentEpoch=%d %s"
                        .formatted(
                                group.groupState(), group.groupEpoch(), group.assignmentEpoch(), group.assignorName())
                + (step.has("operations") ? " operations=" + group.authorizedOperations() : "")
                + (Set.copyOf(targets).size() == targets.size() ? "" : " TARGETS OVERLAP")
                + group.members().stream()
                        .sorted(Comparator.comparing(member -> play.nameOf(member.memberId())))
                        .map(member -> "; " + text(member, step))
                        .collect(Collectors.joining());
    }

    private static String text(ConsumerGroupDescribeResponse.Member member, Step step) {
        String state = "%s epoch=%d %s target%s%s"
                .formatted(
                        member.memberId(),
                        member.memberEpoch(),
                        Answers.counts(partitions(member.assignment())),
                        Answers.counts(partitions(member.targetAssignment())),
                        member.memberType() == 1 ? "" : " type=" + member.memberType());
        return !step.has("show")
                ? state
                : state
                        + Answers.field("instance", member.instanceId())
                        + Answers.field("rack", member.rackId())
                        + Answers.field("client", member.clientId() + member.clientHost())
                        + Answers.field("topics", new TreeSet<>(member.subscribedTopicNames()))
                        + Answers.field("regex", member.subscribedTopicRegex());
    }

    private static List<TopicPartition> partitions(ConsumerGroupDescribeResponse.Assignment assignment) {
        return assignment.topicPartitions().stream()
                .flatMap(topic -> topic.partitions().stream().map(each -> new TopicPartition(topic.topicName(), each)))
                .toList();
    }
}
