package io.moldau.compat.script;

import io.moldau.protocol.message.ConsumerAssignment;
import io.moldau.protocol.message.DeleteGroupsRequest;
import io.moldau.protocol.message.DeleteGroupsResponse;
import io.moldau.protocol.message.DescribeGroupsRequest;
import io.moldau.protocol.message.DescribeGroupsResponse;
import io.moldau.protocol.message.ListGroupsRequest;
import io.moldau.protocol.message.ListGroupsResponse;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/** DescribeGroups, ListGroups and DeleteGroups. */
final class GroupRequests {
    private final Play play;

    GroupRequests(Play play) {
        this.play = play;
    }

    String describe(Wire wire, Step step) throws IOException {
        var request = new DescribeGroupsRequest(List.of(play.group(step)), false);
        var group = wire.call(request, step.number("v", 5), DescribeGroupsResponse::read)
                .groups()
                .get(0);
        return "%s %s %s/%s"
                        .formatted(
                                Answers.error(group.errorCode()),
                                group.groupState(),
                                group.protocolType(),
                                group.protocolData())
                + group.members().stream()
                        .map(member -> "; " + play.nameOf(member.memberId())
                                + Answers.field("instance", member.groupInstanceId()) + " "
                                + Answers.counts(ConsumerAssignment.read(member.memberAssignment())))
                        .sorted()
                        .collect(Collectors.joining());
    }

    /** Of the list, only the scenario's group. */
    String list(Wire wire, Step step) throws IOException {
        var request = new ListGroupsRequest(step.list("states", ""), step.list("types", ""));
        var response = wire.call(request, step.number("v", 5), ListGroupsResponse::read);
        return response.errorCode() != 0
                ? Answers.errors(response)
                : response.groups().stream()
                        .filter(group -> group.groupId().equals(play.group(step)))
                        .map(group -> "state=%s type=%s protocolType=%s"
                                .formatted(group.groupState(), group.groupType(), group.protocolType()))
                        .findFirst()
                        .orElse("not listed");
    }

    String delete(Wire wire, Step step) throws IOException {
        return Answers.errors(
                wire.call(new DeleteGroupsRequest(List.of(play.group(step))), 2, DeleteGroupsResponse::read));
    }
}
