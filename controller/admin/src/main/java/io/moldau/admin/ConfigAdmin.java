package io.moldau.admin;

import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Reads and changes the configuration of topics, brokers, groups and subscriptions. Futures fail as described in {@link Admin}. */
public interface ConfigAdmin {

    /**
     * The values in force for several resources. A topic that does not exist is absent from the result.
     *
     * @param keys only these keys; all if empty. For the broker defaults, only the keys that are set
     */
    CompletableFuture<Map<ConfigResource, List<ConfigValue>>> describe(
            Collection<ConfigResource> resources, Set<String> keys);

    /** Like {@link #describe(Collection, Set)}, but a resource whose settings ACLs hide is absent as well. */
    default CompletableFuture<Map<ConfigResource, List<ConfigValue>>> describePermitted(
            Collection<ConfigResource> resources, Set<String> keys) {
        return Futures.union(resources.stream()
                .map(resource -> Futures.ifPermitted(describe(List.of(resource), keys))
                        .thenApply(found -> found.orElse(Map.of())))
                .toList());
    }

    /** The values in force for one resource, in the cluster's order. Fails if the topic does not exist. */
    default CompletableFuture<List<ConfigValue>> describe(ConfigResource resource) {
        return describe(List.of(resource), Set.of()).thenApply(found -> {
            List<ConfigValue> values = found.get(resource);
            if (values == null) {
                throw new ApiException(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no " + resource);
            }
            return values;
        });
    }

    /**
     * The resources of one type, sorted by name; of groups and subscriptions, those that have settings. Fails with
     * UNSUPPORTED_VERSION while a broker is Kafka 3.9 or a Moldau before 0.5.0.
     */
    default CompletableFuture<List<ConfigResource>> list(ConfigResource.Type type) {
        return CompletableFuture.failedFuture(
                new ApiException(ErrorCode.UNSUPPORTED_VERSION, "this admin cannot list resources"));
    }

    /** The {@code min.insync.replicas} in force for each of these topics. */
    default CompletableFuture<Map<String, Integer>> minInSyncReplicas(Collection<String> topics) {
        String key = "min.insync.replicas";
        return describe(topics.stream().map(ConfigResource::topic).toList(), Set.of(key))
                .thenApply(found -> {
                    Map<String, Integer> minimums = new HashMap<>();
                    found.forEach((topic, values) -> values.forEach(value -> {
                        if (value.name().equals(key) && value.value() != null) {
                            minimums.put(topic.name(), Integer.valueOf(value.value()));
                        }
                    }));
                    return minimums;
                });
    }

    /**
     * Changes the dynamic settings of one resource, all or none.
     *
     * @param set keys to set
     * @param unset keys whose setting to remove; a key that is not set is ignored
     */
    CompletableFuture<Void> alter(ConfigResource resource, Map<String, String> set, Set<String> unset);

    /** Fails as {@link #alter} would, and changes nothing. */
    default CompletableFuture<Void> validate(ConfigResource resource, Map<String, String> set, Set<String> unset) {
        return CompletableFuture.failedFuture(
                new ApiException(ErrorCode.UNSUPPORTED_VERSION, "this admin cannot validate settings"));
    }
}
