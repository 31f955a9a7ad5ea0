package io.moldau.admin;

import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.AskAuthorizerRequest;
import io.moldau.protocol.message.AskAuthorizerRequest.AuthorizerQuestion;
import io.moldau.protocol.message.AskAuthorizerResponse;
import io.moldau.protocol.message.AskAuthorizerResponse.AuthorizerAnswer;
import io.moldau.protocol.message.CreateAclsRequest;
import io.moldau.protocol.message.CreateAclsRequest.AclCreation;
import io.moldau.protocol.message.CreateAclsResponse;
import io.moldau.protocol.message.DeleteAclsRequest;
import io.moldau.protocol.message.DeleteAclsRequest.DeleteAclsFilter;
import io.moldau.protocol.message.DeleteAclsResponse;
import io.moldau.protocol.message.DeleteAclsResponse.DeleteAclsMatchingAcl;
import io.moldau.protocol.message.DescribeAclsRequest;
import io.moldau.protocol.message.DescribeAclsResponse;
import io.moldau.protocol.message.DescribeAclsResponse.DescribeAclsResource;
import io.moldau.protocol.security.acl.AclBinding;
import io.moldau.protocol.security.acl.AclEntry;
import io.moldau.protocol.security.acl.AclFilter;
import io.moldau.protocol.security.acl.ResourcePattern;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@link AclAdmin} over Kafka's protocol. Any broker could answer; all requests go to the controller, so that a listing
 * reflects earlier changes.
 */
final class ClusterAcls implements AclAdmin {

    private final RequestRouter router;

    ClusterAcls(RequestRouter router) {
        this.router = router;
    }

    @Override
    public CompletableFuture<List<AclBinding>> list(AclFilter filter) {
        DescribeAclsRequest request = new DescribeAclsRequest(
                filter.type().code(),
                filter.name(),
                filter.patternType().code(),
                filter.principal(),
                filter.host(),
                filter.operation().code(),
                filter.permission().code());
        return router.sendToController(
                        request,
                        request.apiKey().highestVersion(),
                        DescribeAclsResponse.class,
                        answer -> ResponseErrors.check(answer.errorCode(), answer.errorMessage()))
                .thenApply(answer -> answer.resources().stream()
                        .flatMap(ClusterAcls::toBindings)
                        .toList());
    }

    private static Stream<AclBinding> toBindings(DescribeAclsResource resource) {
        ResourcePattern pattern =
                ResourcePattern.of(resource.resourceType(), resource.resourceName(), resource.patternType());
        return resource.acls().stream()
                .map(acl -> new AclBinding(
                        pattern, AclEntry.of(acl.principal(), acl.host(), acl.operation(), acl.permissionType())));
    }

    @Override
    public CompletableFuture<Void> add(List<AclBinding> acls) {
        CreateAclsRequest request = new CreateAclsRequest(acls.stream()
                .map(acl -> new AclCreation(
                        acl.pattern().type().code(),
                        acl.pattern().name(),
                        acl.pattern().patternType().code(),
                        acl.entry().principal(),
                        acl.entry().host(),
                        acl.entry().operation().code(),
                        acl.entry().permission().code()))
                .toList());
        return router.sendToController(
                        request,
                        request.apiKey().highestVersion(),
                        CreateAclsResponse.class,
                        answer -> answer.results()
                                .forEach(each -> ResponseErrors.check(each.errorCode(), each.errorMessage())))
                .thenAccept(done -> {});
    }

    @Override
    public CompletableFuture<List<AclBinding>> remove(List<AclFilter> filters) {
        DeleteAclsRequest request = new DeleteAclsRequest(filters.stream()
                .map(filter -> new DeleteAclsFilter(
                        filter.type().code(),
                        filter.name(),
                        filter.patternType().code(),
                        filter.principal(),
                        filter.host(),
                        filter.operation().code(),
                        filter.permission().code()))
                .toList());
        return router.sendToController(
                        request,
                        request.apiKey().highestVersion(),
                        DeleteAclsResponse.class,
                        answer -> answer.filterResults()
                                .forEach(each -> ResponseErrors.check(each.errorCode(), each.errorMessage())))
                .thenApply(answer -> answer.filterResults().stream()
                        .flatMap(each -> each.matchingAcls().stream())
                        .map(ClusterAcls::toBinding)
                        .toList());
    }

    @Override
    public CompletableFuture<Optional<AuthorizerAnswers>> askPlugin(
            String principal, @Nullable String host, List<AuthorizerAnswers.Asked> questions) {
        AskAuthorizerRequest request = new AskAuthorizerRequest(
                principal,
                host,
                questions.stream()
                        .map(each -> new AuthorizerQuestion(
                                each.type().code(),
                                each.name(),
                                each.operation().code()))
                        .toList());
        return router.sendToAny(request, AskAuthorizerResponse.class)
                .thenApply(ClusterAcls::toAnswers)
                .exceptionallyCompose(failure -> Futures.unwrap(failure) instanceof ApiException refused
                                && refused.error() == ErrorCode.UNSUPPORTED_VERSION
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(failure));
    }

    private static Optional<AuthorizerAnswers> toAnswers(AskAuthorizerResponse response) {
        ResponseErrors.check(response.errorCode(), response.errorMessage());
        List<Boolean> allowed =
                response.answers().stream().map(AuthorizerAnswer::allowed).toList();
        return Optional.ofNullable(response.authorizer()).map(name -> new AuthorizerAnswers(name, allowed));
    }

    private static AclBinding toBinding(DeleteAclsMatchingAcl acl) {
        ResponseErrors.check(acl.errorCode(), acl.errorMessage());
        return new AclBinding(
                ResourcePattern.of(acl.resourceType(), acl.resourceName(), acl.patternType()),
                AclEntry.of(acl.principal(), acl.host(), acl.operation(), acl.permissionType()));
    }
}
