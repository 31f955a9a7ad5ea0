package io.moldau.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.moldau.admin.GroupDescription.Epochs;
import io.moldau.admin.GroupDescription.MemberDescription;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.MemberStatus;
import io.moldau.protocol.message.ConsumerAssignment;
import io.moldau.protocol.message.ConsumerGroupDescribeRequest;
import io.moldau.protocol.message.ConsumerGroupDescribeResponse;
import io.moldau.protocol.message.DescribeGroupsRequest;
import io.moldau.protocol.message.DescribeGroupsResponse;
import io.moldau.protocol.message.DescribedMembers;
import io.moldau.protocol.message.ShareGroupDescribeRequest;
import io.moldau.protocol.message.ShareGroupDescribeResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Asks a coordinator for a group. Each type has its own request, to which a group of another type does not exist. */
record GroupLookup(RequestRouter router, int coordinator, String group) {

    CompletableFuture<GroupDescription> describe() {
        return asConsumerGroup()
                .thenCompose(found -> found.isPresent() ? completedFuture(found) : asClassicGroup())
                .thenCompose(found -> found.isPresent() ? completedFuture(found) : asShareGroup())
                // A classic group may have converted between the first two requests.
                .thenCompose(found -> found.isPresent() ? completedFuture(found) : asConsumerGroup())
                .thenApply(found -> found.orElseGet(() -> new GroupDescription(
                        new GroupListing(group, GroupListing.DEAD, "", GroupListing.CLASSIC, coordinator),
                        "",
                        List.of())));
    }

    private CompletableFuture<Optional<GroupDescription>> asConsumerGroup() {
        ConsumerGroupDescribeRequest request =
                ConsumerGroupDescribeRequest.builder().groupIds(List.of(group)).build();
        return router.sendToBroker(
                        coordinator,
                        request,
                        request.apiKey().highestVersion(),
                        ConsumerGroupDescribeResponse.class,
                        answer -> description(answer.groups().get(0)))
                .exceptionallyCompose(GroupLookup::noneIfUnsupported);
    }

    /** Either the broker does not list the request, or it refuses it as Kafka 3.9 does. */
    private static CompletableFuture<Optional<GroupDescription>> noneIfUnsupported(Throwable failure) {
        return Futures.unwrap(failure) instanceof ApiException refused
                        && refused.error() == ErrorCode.UNSUPPORTED_VERSION
                ? completedFuture(Optional.empty())
                : CompletableFuture.failedFuture(failure);
    }

    private CompletableFuture<Optional<GroupDescription>> asShareGroup() {
        ShareGroupDescribeRequest request = new ShareGroupDescribeRequest(List.of(group), false);
        return router.sendToBroker(
                        coordinator,
                        request,
                        request.apiKey().highestVersion(),
                        ShareGroupDescribeResponse.class,
                        answer -> description(answer.groups().get(0)))
                .exceptionallyCompose(GroupLookup::noneIfUnsupported);
    }

    private Optional<GroupDescription> description(ShareGroupDescribeResponse.DescribedGroup found) {
        if (found.errorCode() == ErrorCode.GROUP_ID_NOT_FOUND.code()) {
            return Optional.empty();
        }
        ResponseErrors.check(found.errorCode(), found.errorMessage());
        return Optional.of(new GroupDescription(
                new GroupListing(group, found.groupState(), GroupListing.SHARE, GroupListing.SHARE, coordinator),
                found.assignorName(),
                found.members().stream()
                        .map(member -> {
                            MemberStatus status = DescribedMembers.status(member, found.assignmentEpoch());
                            return new MemberDescription(
                                    member.memberId(),
                                    null,
                                    member.clientId(),
                                    member.clientHost(),
                                    status.target(),
                                    status);
                        })
                        .toList(),
                new Epochs(found.groupEpoch(), found.assignmentEpoch())));
    }

    private Optional<GroupDescription> description(ConsumerGroupDescribeResponse.DescribedGroup found) {
        if (found.errorCode() == ErrorCode.GROUP_ID_NOT_FOUND.code()) {
            return Optional.empty();
        }
        ResponseErrors.check(found.errorCode(), found.errorMessage());
        return Optional.of(new GroupDescription(
                new GroupListing(
                        group,
                        found.groupState(),
                        ConsumerAssignment.PROTOCOL_TYPE,
                        GroupListing.CONSUMER,
                        coordinator),
                found.assignorName(),
                found.members().stream()
                        .map(member -> new MemberDescription(
                                member.memberId(),
                                member.instanceId(),
                                member.clientId(),
                                member.clientHost(),
                                DescribedMembers.partitions(member.assignment()),
                                DescribedMembers.status(member, found.assignmentEpoch())))
                        .toList(),
                new Epochs(found.groupEpoch(), found.assignmentEpoch())));
    }

    private CompletableFuture<Optional<GroupDescription>> asClassicGroup() {
        DescribeGroupsRequest request =
                DescribeGroupsRequest.builder().groups(List.of(group)).build();
        return router.sendToBroker(
                coordinator,
                request,
                request.apiKey().highestVersion(),
                DescribeGroupsResponse.class,
                answer -> description(answer.groups().get(0)));
    }

    private Optional<GroupDescription> description(DescribeGroupsResponse.DescribedGroup found) {
        // Version 6 has this error where earlier ones have the state Dead.
        if (found.errorCode() == ErrorCode.GROUP_ID_NOT_FOUND.code()) {
            return Optional.empty();
        }
        ResponseErrors.check(found.errorCode());
        if (found.groupState().equals(GroupListing.DEAD)) {
            return Optional.empty();
        }
        boolean isOfConsumers = found.protocolType().equals(ConsumerAssignment.PROTOCOL_TYPE);
        return Optional.of(new GroupDescription(
                new GroupListing(group, found.groupState(), found.protocolType(), GroupListing.CLASSIC, coordinator),
                found.protocolData(),
                found.members().stream()
                        .map(member -> new MemberDescription(
                                member.memberId(),
                                member.groupInstanceId(),
                                member.clientId(),
                                member.clientHost(),
                                isOfConsumers ? ConsumerAssignment.read(member.memberAssignment()) : List.of()))
                        .toList()));
    }
}
