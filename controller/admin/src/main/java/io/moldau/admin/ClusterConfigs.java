package io.moldau.admin;

import io.moldau.config.ConfigEntry.Synonym;
import io.moldau.config.ConfigSource;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.DescribeConfigsRequest;
import io.moldau.protocol.message.DescribeConfigsRequest.DescribeConfigsResource;
import io.moldau.protocol.message.DescribeConfigsResponse;
import io.moldau.protocol.message.DescribeConfigsResponse.DescribeConfigsResourceResult;
import io.moldau.protocol.message.DescribeConfigsResponse.DescribeConfigsResult;
import io.moldau.protocol.message.IncrementalAlterConfigsRequest;
import io.moldau.protocol.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import io.moldau.protocol.message.IncrementalAlterConfigsRequest.AlterableConfig;
import io.moldau.protocol.message.IncrementalAlterConfigsResponse;
import io.moldau.protocol.message.ListConfigResourcesRequest;
import io.moldau.protocol.message.ListConfigResourcesResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/** {@link ConfigAdmin} over Kafka's protocol: a broker answers for its own configuration, any broker for the rest. */
final class ClusterConfigs implements ConfigAdmin {

    private static final byte SET = 0;
    private static final byte DELETE = 1;
    private static final List<String> ADDRESSES = List.of("listeners", "advertised.listeners");

    /** More resources with short names would exceed the heap that a reader allows one frame. */
    private static final int MAX_TOGETHER = 250;

    private final RequestRouter router;

    ClusterConfigs(RequestRouter router) {
        this.router = router;
    }

    @Override
    public CompletableFuture<Map<ConfigResource, List<ConfigValue>>> describe(
            Collection<ConfigResource> resources, Set<String> keys) {
        return describe(resources, keys, error -> error == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Override
    public CompletableFuture<Map<ConfigResource, List<ConfigValue>>> describePermitted(
            Collection<ConfigResource> resources, Set<String> keys) {
        return describe(resources, keys, error -> error == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION || error.isDenial());
    }

    private CompletableFuture<Map<ConfigResource, List<ConfigValue>>> describe(
            Collection<ConfigResource> resources, Set<String> keys, Predicate<ErrorCode> isOmitted) {
        List<CompletableFuture<Map<ConfigResource, List<ConfigValue>>>> requests = new ArrayList<>();
        List<ConfigResource> shared = new ArrayList<>();
        for (ConfigResource resource : resources) {
            if (resource.isOneBroker()) {
                requests.add(describeTogether(List.of(resource), keys, isOmitted));
            } else {
                shared.add(resource);
            }
        }
        for (int from = 0; from < shared.size(); from += MAX_TOGETHER) {
            requests.add(describeTogether(
                    shared.subList(from, Math.min(shared.size(), from + MAX_TOGETHER)), keys, isOmitted));
        }
        return Futures.union(requests);
    }

    /** Describes resources that one broker answers for. */
    private CompletableFuture<Map<ConfigResource, List<ConfigValue>>> describeTogether(
            List<ConfigResource> resources, Set<String> keys, Predicate<ErrorCode> isOmitted) {
        DescribeConfigsRequest request = DescribeConfigsRequest.builder()
                .resources(resources.stream()
                        .map(resource -> new DescribeConfigsResource(
                                resource.type().code(), resource.name(), keys.isEmpty() ? null : List.copyOf(keys)))
                        .toList())
                .includeSynonyms(true)
                .build();
        return send(resources.get(0), request, DescribeConfigsResponse.class, answer -> {
            Map<String, ConfigResource> byName = new HashMap<>();
            resources.forEach(resource -> byName.put(resource.type().code() + " " + resource.name(), resource));
            Map<ConfigResource, List<ConfigValue>> found = new LinkedHashMap<>();
            for (DescribeConfigsResult result : answer.results()) {
                ConfigResource resource = byName.get(result.resourceType() + " " + result.resourceName());
                if (resource != null && !isOmitted.test(ErrorCode.of(result.errorCode()))) {
                    ResponseErrors.check(result.errorCode(), result.errorMessage());
                    found.put(
                            resource,
                            result.configs().stream().map(ClusterConfigs::value).toList());
                }
            }
            return found;
        });
    }

    @Override
    public CompletableFuture<List<ConfigResource>> list(ConfigResource.Type type) {
        return router.sendToAny(new ListConfigResourcesRequest(List.of(type.code())), ListConfigResourcesResponse.class)
                .thenApply(answer -> {
                    ResponseErrors.check(answer.errorCode());
                    return answer.configResources().stream()
                            .map(ListConfigResourcesResponse.ConfigResource::resourceName)
                            .sorted()
                            .map(name -> new ConfigResource(type, name))
                            .toList();
                });
    }

    private static ConfigValue value(DescribeConfigsResourceResult config) {
        return new ConfigValue(
                config.name(),
                config.value(),
                ConfigSource.of(config.configSource()),
                config.readOnly(),
                config.isSensitive(),
                config.synonyms().stream()
                        .map(each -> new Synonym(each.name(), each.value(), ConfigSource.of(each.source())))
                        .toList());
    }

    @Override
    public CompletableFuture<Void> alter(ConfigResource resource, Map<String, String> set, Set<String> unset) {
        return alter(resource, set, unset, false);
    }

    @Override
    public CompletableFuture<Void> validate(ConfigResource resource, Map<String, String> set, Set<String> unset) {
        return alter(resource, set, unset, true);
    }

    private CompletableFuture<Void> alter(
            ConfigResource resource, Map<String, String> set, Set<String> unset, boolean validateOnly) {
        List<AlterableConfig> changes = new ArrayList<>();
        set.forEach((key, value) -> changes.add(new AlterableConfig(key, SET, value)));
        unset.forEach(key -> changes.add(new AlterableConfig(key, DELETE, null)));
        IncrementalAlterConfigsRequest request = IncrementalAlterConfigsRequest.builder()
                .resources(List.of(new AlterConfigsResource(resource.type().code(), resource.name(), changes)))
                .validateOnly(validateOnly)
                .build();
        Class<IncrementalAlterConfigsResponse> type = IncrementalAlterConfigsResponse.class;
        int version = request.apiKey().highestVersion();
        boolean changesAddresses = changes.stream().anyMatch(change -> ADDRESSES.contains(change.name()));
        return (resource.isOneBroker() && changesAddresses
                        ? routeTo(resource)
                                .thenCompose(route -> router.send(route, request, version, type, answer -> answer))
                        : send(resource, request, type, answer -> answer))
                .thenAccept(answer ->
                        answer.responses().forEach(r -> ResponseErrors.check(r.errorCode(), r.errorMessage())));
    }

    /**
     * Only a broker itself changes its settings, and a wrong advertised address cuts it off from the request that would
     * correct that address. The first bootstrap server then takes its place, if it is that broker.
     */
    private CompletableFuture<Route> routeTo(ConfigResource broker) {
        Route advertised = new Route.ToBroker(Integer.parseInt(broker.name()));
        Route direct = new Route.ToFirstBootstrapServer();
        return reaches(advertised, broker)
                .thenCompose(isReached -> isReached
                        ? CompletableFuture.completedFuture(advertised)
                        : reaches(direct, broker).thenApply(isThere -> isThere ? direct : advertised));
    }

    /** A broker describes the settings of no other. */
    private CompletableFuture<Boolean> reaches(Route route, ConfigResource broker) {
        DescribeConfigsRequest request = DescribeConfigsRequest.builder()
                .resources(List.of(new DescribeConfigsResource(broker.type().code(), broker.name(), ADDRESSES)))
                .build();
        return router.send(
                        route,
                        request,
                        request.apiKey().highestVersion(),
                        DescribeConfigsResponse.class,
                        answer -> answer.results().get(0).errorCode() == ErrorCode.NONE.code())
                .exceptionally(failure -> false);
    }

    private <R extends ApiMessage, T> CompletableFuture<T> send(
            ConfigResource resource, ApiMessage request, Class<R> type, Function<R, T> read) {
        return resource.isOneBroker()
                ? router.sendToBroker(
                        Integer.parseInt(resource.name()),
                        request,
                        request.apiKey().highestVersion(),
                        type,
                        read)
                : router.sendToAny(request, type).thenApply(read);
    }
}
