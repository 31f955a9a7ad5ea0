package io.moldau.cli.remote;

import io.moldau.admin.Admin;
import io.moldau.admin.ClusterDescription;
import io.moldau.admin.Futures;
import io.moldau.admin.RemoteAdmin;
import io.moldau.admin.RemoteAdmin.RemoteTopic;
import io.moldau.admin.RemoteAdmin.State;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.report.LogInventory;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Chooses the bucket's topic of a name, and has the controller restore it.
 *
 * @param here the cluster before the restore
 * @param ids the operator's choice among topics of one name
 */
record TopicRestores(
        Admin admin, ClusterDescription here, RemoteAdmin.Options options, List<String> ids, Results results) {
    private static final String KIND = "topic";

    /** The topics of a cluster, those that this one has taken over, and those whose owner is unknown. */
    static List<RemoteTopic> ofCluster(List<RemoteTopic> topics, String cluster, ClusterDescription here) {
        return topics.stream()
                .filter(topic -> topic.clusterId() == null
                        || cluster.equals(topic.clusterId())
                        || Objects.equals(here.id(), topic.clusterId()))
                .toList();
    }

    /** The records of a topic whose tiering is off stay in the bucket until every replica has them. */
    static boolean mayHaveRecords(RemoteTopic topic) {
        return topic.state() == State.OFF ? RemoteList.offsets(topic) > 0 : topic.state() != State.DELETED;
    }

    /** The topic that the cluster has afterwards; empty after a refusal. */
    Optional<RemoteTopic> restore(String name, List<RemoteTopic> inBucket) {
        List<RemoteTopic> choice = choose(
                inBucket.stream().filter(topic -> topic.name().equals(name)).toList());
        if (choice.isEmpty()) {
            return refuse(name, "the bucket has no such topic; see moldau remote list");
        } else if (choice.size() > 1) {
            return refuse(
                    name,
                    "the bucket has several topics of this name; choose one with --topic-id: "
                            + choice.stream()
                                    .map(topic -> topic.id().toString())
                                    .collect(Collectors.joining(", ")));
        }
        RemoteTopic topic = choice.get(0);
        try {
            RemoteAdmin.Restored restored = Futures.await(admin.remote().restore(name, topic.id(), options));
            if (restored.wasPresent()) {
                reportPresent(topic, inBucket);
                here.topics().stream()
                        .filter(present -> present.name().equals(name))
                        .forEach(new LostPartitions(admin, options.dryRun(), results)::appointLeaders);
            } else {
                results.restored(KIND, name, detail(topic, restored));
            }
            return Optional.of(topic);
        } catch (ApiException e) {
            boolean lacksFlag = e.error() == ErrorCode.POLICY_VIOLATION
                    && topic.state() == State.TIERED
                    && !options.takeOver()
                    && !Objects.equals(here.id(), topic.clusterId());
            return refuse(name, e.getMessage() + (lacksFlag ? ": add --take-over" : ""));
        }
    }

    /** The topic that has the name now may be a new one, and the operator may want its predecessor. */
    private void reportPresent(RemoteTopic topic, List<RemoteTopic> inBucket) {
        List<RemoteTopic> others = inBucket.stream()
                .filter(other ->
                        other.name().equals(topic.name()) && !other.id().equals(topic.id()))
                .filter(TopicRestores::mayHaveRecords)
                .toList();
        if (others.isEmpty() || ids.contains(topic.id().toString())) {
            results.present(KIND, topic.name());
            return;
        }
        for (RemoteTopic other : others) {
            results.refused(
                    KIND,
                    topic.name(),
                    ("this cluster has another topic of this name than the bucket's with %s. Copy its records elsewhere, delete it,"
                                    + " and add --topic-id %s; or keep it with --topic-id %s")
                            .formatted(Results.count(RemoteList.offsets(other), "offset"), other.id(), topic.id()));
        }
    }

    private List<RemoteTopic> choose(List<RemoteTopic> namesakes) {
        List<Predicate<RemoteTopic>> preferences = List.of(
                topic -> ids.contains(topic.id().toString()),
                topic -> here.topics().stream().anyMatch(present -> present.id().equals(topic.id())),
                topic -> topic.state() != State.DELETED);
        return preferences.stream()
                .map(preferred -> namesakes.stream().filter(preferred).toList())
                .filter(some -> !some.isEmpty())
                .findFirst()
                .orElse(namesakes);
    }

    private static String detail(RemoteTopic topic, RemoteAdmin.Restored restored) {
        String until = LogInventory.time(topic.uploadedUntilMs());
        return Results.count(topic.endOffsets().size(), "partition") + ", "
                + Results.count(restored.replicationFactor(), "replica") + ", "
                + Results.count(RemoteList.offsets(topic), "offset") + (until == null ? "" : " until " + until);
    }

    private Optional<RemoteTopic> refuse(String name, String reason) {
        results.refused(KIND, name, reason);
        return Optional.empty();
    }
}
