package io.moldau.cli.remote;

import io.moldau.admin.Admin;
import io.moldau.admin.ClusterDescription;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.Futures;
import io.moldau.admin.NewTopic;
import io.moldau.admin.RemoteAdmin;
import io.moldau.admin.RemoteAdmin.Definition;
import io.moldau.admin.RemoteAdmin.RemoteTopic;
import io.moldau.admin.RemoteAdmin.SavedCluster;
import io.moldau.admin.RemoteAdmin.State;
import io.moldau.admin.TopicDescription;
import io.moldau.broker.tier.bucket.ClusterFile;
import io.moldau.cli.common.Failure;
import io.moldau.config.Feature;
import io.moldau.config.QuotaEntity;
import io.moldau.config.QuotaType;
import io.moldau.config.RemoteConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.security.acl.AclBinding;
import io.moldau.protocol.security.acl.AclFilter;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Restores all that the bucket has of one cluster. It only adds: what this cluster has already stays.
 *
 * @param here this cluster before the restore
 */
record ClusterRestore(Admin admin, ClusterDescription here, RemoteAdmin.Options options, Results results) {
    private static final SavedCluster NOTHING = new SavedCluster(List.of(), List.of(), Map.of(), Map.of());

    /** Takes the cluster that the operator has chosen, if any. */
    void run(@Nullable String chosen, List<RemoteTopic> inBucket, TopicRestores topics) {
        List<String> described = Futures.await(admin.remote().clusters());
        String source = source(chosen, inBucket, described);
        if (isFormerState(source)) {
            restoreSettings(Futures.await(admin.remote().cluster(source)).orElse(NOTHING));
            return;
        }
        boolean isOwn = source.equals(here.id());
        List<RemoteTopic> own = TopicRestores.ofCluster(inBucket, source, here);
        List<RemoteTopic> tiered =
                own.stream().filter(TopicRestores::mayHaveRecords).toList();
        if (!isOwn && !options.takeOver() && tiered.stream().anyMatch(topic -> source.equals(topic.clusterId()))) {
            throw new Failure("the topics belong to cluster " + source + ", which may be alive. If it is gone, or may"
                    + " lose them, add --take-over: it can then no longer upload or delete them");
        }
        Optional<SavedCluster> found = Futures.await(admin.remote().cluster(source));
        SavedCluster saved = found.orElse(NOTHING);
        // The metadata of this very cluster is newer than its copy. The ACLs come before the topics that they guard.
        if (!isOwn) {
            restoreAcls(saved.acls());
            restoreQuotas(saved.quotas());
        }
        List<String> names = tiered.stream().map(RemoteTopic::name).distinct().toList();
        Map<String, RemoteTopic> restored = new HashMap<>();
        names.forEach(name -> topics.restore(name, tiered).ifPresent(topic -> restored.put(name, topic)));
        if (isOwn) {
            here.topics().stream()
                    .filter(topic -> !names.contains(topic.name()))
                    .forEach(new LostPartitions(admin, options.dryRun(), results)::appointLeaders);
        }
        for (Definition topic : saved.topics()) {
            boolean isDeleted = own.stream()
                    .anyMatch(each -> each.state() == State.DELETED && each.id().equals(topic.id()));
            if (!names.contains(topic.name()) && !isDeleted && !isOwn) {
                create(topic);
            }
            // The offsets were committed in another topic of this name.
            restored.computeIfPresent(topic.name(), (name, each) -> each.id().equals(topic.id()) ? each : null);
        }
        Map<String, Integer> levels = new HashMap<>();
        Futures.await(admin.features().offers()).forEach(offer -> levels.put(offer.name(), offer.level()));
        if (!isOwn) {
            // After the topics, since a setting may name one for dead letters.
            restoreGroupSettings(saved.groupSettings());
            explainLevels(saved.levels(), levels);
        }
        saved.offsets().forEach((group, offsets) -> restoreOffsets(group, capped(offsets, restored)));
        boolean sharesOn = levels.getOrDefault(Feature.SHARE.name(), 0) > 0;
        saved.shareOffsets()
                .forEach((group, offsets) -> restoreShareOffsets(group, capped(offsets, restored), sharesOn, source));
        explain(source, found.isPresent(), chosen == null && isOwn ? described : List.of());
        described.stream()
                .filter(name -> name.startsWith(source + ClusterFile.REPLACED))
                .forEach(name -> results.note("The bucket keeps former ACLs, quotas and settings of groups."
                        + " To add those that this cluster lacks, repeat this with --cluster " + name));
    }

    private static boolean isFormerState(String name) {
        return name.contains(ClusterFile.REPLACED);
    }

    private void restoreSettings(SavedCluster saved) {
        restoreAcls(saved.acls());
        restoreQuotas(saved.quotas());
        restoreGroupSettings(saved.groupSettings());
    }

    private String source(@Nullable String chosen, List<RemoteTopic> inBucket, List<String> described) {
        Set<String> owners = new TreeSet<>();
        inBucket.stream()
                .filter(topic -> topic.state() == State.TIERED)
                .forEach(topic -> owners.add(String.valueOf(topic.clusterId())));
        if (chosen != null) {
            if (!owners.contains(chosen) && !described.contains(chosen)) {
                throw new Failure("the bucket has nothing of cluster " + chosen);
            }
            return chosen;
        }
        String self = String.valueOf(here.id());
        if (owners.isEmpty()) {
            described.stream().filter(name -> !isFormerState(name)).forEach(owners::add);
        }
        boolean hasOwn = owners.remove(self);
        if (owners.size() > 1) {
            throw new Failure(
                    "the bucket has several clusters; choose one with --cluster: " + String.join(", ", owners));
        } else if (owners.isEmpty() && !hasOwn) {
            throw new Failure("the bucket has no cluster: check " + RemoteConfig.URL + " of the brokers");
        }
        return owners.isEmpty() ? self : owners.iterator().next();
    }

    private void explain(String source, boolean isDescribed, List<String> others) {
        if (!isDescribed) {
            results.note("The bucket has only the tiered topics of cluster " + source + ".");
        }
        results.note(
                "Not in the bucket: records after the last upload, records of topics that are not tiered and the"
                        + " offsets committed there, users and their passwords, delegation tokens, rules, and the settings of brokers.");
        others.stream()
                .filter(other -> !other.equals(source) && !isFormerState(other))
                .forEach(other -> results.note("The bucket also describes cluster " + other
                        + ". To finish an interrupted restore of it, add --cluster " + other + "."));
    }

    private void restoreAcls(List<AclBinding> acls) {
        if (acls.isEmpty()) {
            return;
        }
        try {
            Set<AclBinding> present = new HashSet<>(Futures.await(admin.acls().list(AclFilter.ALL)));
            List<AclBinding> missing =
                    acls.stream().filter(acl -> !present.contains(acl)).toList();
            apply(
                    "acls",
                    null,
                    missing.size(),
                    "ACL",
                    () -> Futures.await(admin.acls().add(missing)));
        } catch (ApiException e) {
            if (e.error() != ErrorCode.SECURITY_DISABLED) {
                throw e;
            }
            results.refused("acls", null, "this cluster has no authorizer for " + Results.count(acls.size(), "ACL"));
        }
    }

    private void restoreQuotas(Map<QuotaEntity, Map<String, Double>> quotas) {
        if (quotas.isEmpty()) {
            return;
        }
        Set<QuotaEntity> present = Futures.await(admin.quotas().describe()).keySet();
        List<QuotaEntity> missing = quotas.keySet().stream()
                .filter(entity -> !present.contains(entity))
                .toList();
        apply("quotas", null, missing.size(), "quota", () -> {
            for (QuotaEntity entity : missing) {
                Map<QuotaType, Double> limits = new EnumMap<>(QuotaType.class);
                quotas.getOrDefault(entity, Map.of())
                        .forEach((key, value) -> QuotaType.find(key).ifPresent(type -> limits.put(type, value)));
                Futures.await(admin.quotas().alter(entity, limits, Set.of()));
            }
        });
    }

    private void create(Definition topic) {
        String kind = "empty topic";
        if (here.topics().stream().anyMatch(present -> present.name().equals(topic.name()))) {
            results.present(kind, topic.name());
            return;
        }
        int replicas = options.replicationFactor() > 0
                ? options.replicationFactor()
                : Math.min(topic.replicationFactor(), here.brokers().size());
        try {
            Futures.await(admin.createTopic(new NewTopic(
                    topic.name(),
                    topic.partitions(),
                    (short) replicas,
                    List.of(),
                    topic.settings(),
                    options.dryRun())));
            results.restored(
                    kind,
                    topic.name(),
                    Results.count(topic.partitions(), "partition") + ", " + Results.count(replicas, "replica")
                            + ", no records");
        } catch (ApiException e) {
            results.refused(kind, topic.name(), String.valueOf(e.getMessage()));
        }
    }

    /** New records get the offsets from the bucket's end on, so a group must not begin beyond it. */
    private static Map<TopicPartition, Long> capped(
            Map<TopicPartition, Long> offsets, Map<String, RemoteTopic> topics) {
        Map<TopicPartition, Long> capped = new TreeMap<>();
        offsets.forEach((partition, offset) -> {
            RemoteTopic topic = topics.get(partition.topic());
            if (topic != null && partition.partition() < topic.endOffsets().size()) {
                capped.put(partition, Math.min(offset, topic.endOffsets().get(partition.partition())));
            }
        });
        return capped;
    }

    private void restoreOffsets(String group, Map<TopicPartition, Long> offsets) {
        if (offsets.isEmpty()) {
            return;
        }
        try {
            if (mayReadOffsets()) {
                offsets.keySet()
                        .removeAll(
                                Futures.await(admin.groups().committed(group)).keySet());
            }
            apply(
                    "group",
                    group,
                    offsets.size(),
                    "committed offset",
                    () -> Futures.await(admin.groups().commit(group, offsets)));
        } catch (ApiException e) {
            results.refused(
                    "group",
                    group,
                    e.error() == ErrorCode.UNKNOWN_MEMBER_ID
                            ? "it has members; stop them first"
                            : String.valueOf(e.getMessage()));
        }
    }

    private void restoreShareOffsets(String group, Map<TopicPartition, Long> offsets, boolean isOn, String source) {
        String kind = "share group";
        if (offsets.isEmpty()) {
            return;
        } else if (!isOn) {
            results.refused(
                    kind,
                    group,
                    "run moldau feature raise " + Feature.SHARE.name() + ", and repeat this with --cluster " + source
                            + " before its members start");
            return;
        }
        try {
            if (mayReadOffsets()) {
                offsets.keySet()
                        .removeAll(Futures.await(admin.groups().shares().offsets(group))
                                .keySet());
            }
            apply(
                    kind,
                    group,
                    offsets.size(),
                    "start offset",
                    () -> Futures.await(admin.groups().shares().alterOffsets(group, offsets)));
        } catch (ApiException e) {
            results.refused(kind, group, String.valueOf(e.getMessage()));
        }
    }

    private void restoreGroupSettings(Map<String, Map<String, String>> saved) {
        String kind = "group settings";
        List<ConfigResource> present =
                saved.isEmpty() ? List.of() : Futures.await(admin.configs().list(ConfigResource.Type.GROUP));
        saved.forEach((id, settings) -> {
            ConfigResource group = ConfigResource.group(id);
            try {
                apply(
                        kind,
                        id,
                        present.contains(group) ? 0 : settings.size(),
                        "setting",
                        () -> Futures.await(admin.configs().alter(group, settings, Set.of())));
            } catch (ApiException e) {
                results.refused(kind, id, String.valueOf(e.getMessage()));
            }
        });
    }

    /** A level affects this cluster's way back to Kafka, so only its operator raises one. */
    private void explainLevels(Map<String, Integer> saved, Map<String, Integer> inForce) {
        saved.forEach((feature, level) -> {
            if (level > inForce.getOrDefault(feature, 0)) {
                results.note(
                        "The former cluster had a higher feature level, which its clients may need: moldau feature raise "
                                + feature + " " + level);
            }
        });
    }

    /** A dry run must neither create the topic of the offsets, nor wait for its leaders. */
    private boolean mayReadOffsets() {
        return !options.dryRun()
                || here.topics().stream()
                        .anyMatch(topic -> topic.name().equals("__consumer_offsets")
                                && topic.partitions().stream()
                                        .noneMatch(TopicDescription.PartitionDescription::isOffline));
    }

    private void apply(String kind, @Nullable String name, int missing, String noun, Runnable change) {
        if (missing == 0) {
            results.present(kind, name);
            return;
        }
        if (!options.dryRun()) {
            change.run();
        }
        results.restored(kind, name, Results.count(missing, noun));
    }
}
