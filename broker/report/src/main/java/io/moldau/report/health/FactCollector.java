package io.moldau.report.health;

import io.moldau.admin.Admin;
import io.moldau.admin.ClusterDescription;
import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.ConfigValue;
import io.moldau.admin.Futures;
import io.moldau.admin.GroupListing;
import io.moldau.admin.LogDirDescription;
import io.moldau.admin.PartialResult;
import io.moldau.admin.PartitionAdmin.Reassignment;
import io.moldau.admin.Probe;
import io.moldau.admin.Probe.Answered;
import io.moldau.admin.TierDescription;
import io.moldau.admin.TopicDescription;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.admin.UnreachableException;
import io.moldau.config.TopicConfig;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.report.PartitionLag;
import io.moldau.report.Pause;
import io.moldau.report.health.Facts.IdleGroup;
import io.moldau.report.health.Facts.LaggingReplica;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Collects facts about a cluster. A request that fails leaves its facts empty and is reported as a gap, because a
 * cluster with a fault seldom answers everything.
 */
public final class FactCollector {

    /** The pause between two samples of replicas that are catching up: a few fetches at least. */
    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(2);

    private static final long HOUR_MS = 3_600_000;

    /** The window for growth rates; with a shorter one, a burst would distort the forecast. */
    private static final int RATE_HOURS = 24;

    /** A topic with a record newer than this counts as in use. */
    private static final long RECENT_MS = HOUR_MS / 4;

    /** Every key of a topic that a check reads. */
    private static final Set<String> TOPIC_KEYS = Set.of(
            "min.insync.replicas",
            "unclean.leader.election.enable",
            "cleanup.policy",
            "retention.ms",
            "retention.bytes",
            "segment.bytes",
            TopicTiering.ENABLE,
            TopicTiering.COPY_DISABLE,
            "local.retention.ms",
            "local.retention.bytes",
            TopicConfig.UNCONFIRMED,
            ClusterSettings.LEADER_THROTTLE,
            ClusterSettings.FOLLOWER_THROTTLE);

    private final Admin admin;
    private final InstantSource clock;
    private final Pause pause;
    private final List<String> gaps = new ArrayList<>();

    /** Asks through {@code admin}, which the caller closes; {@code pause} separates two samples. The methods block. */
    public FactCollector(Admin admin, InstantSource clock, Pause pause) {
        this.admin = admin;
        this.clock = clock;
        this.pause = pause;
    }

    /** The facts that are missing, and why; one sentence each. */
    public List<String> gaps() {
        return gaps;
    }

    /**
     * The facts that the health checks need.
     *
     * @param topicKeys the settings of topics to read
     * @throws UnreachableException if no broker answers
     */
    public Facts collect(Set<String> topicKeys) {
        Facts facts = sample(topicKeys);
        if (!facts.missingLogs().isEmpty()) {
            // The metadata of a new topic is a moment ahead of its logs.
            pause.sleep(SAMPLE_INTERVAL);
            gaps.clear();
            return sample(topicKeys);
        }
        return facts;
    }

    private Facts sample(Set<String> topicKeys) {
        ClusterDescription cluster;
        try {
            cluster = Futures.await(admin.cluster());
        } catch (ApiException | UnreachableException e) {
            return alarmsOnly(e);
        }
        CompletableFuture<Map<ConfigResource, List<ConfigValue>>> topics = admin.configs()
                .describe(
                        cluster.topics().stream()
                                .map(topic -> ConfigResource.topic(topic.name()))
                                .toList(),
                        topicKeys);
        Map<Integer, Probe> probes = BrokerSurvey.of(admin.probes(), cluster);
        List<Integer> reachableBrokers = reachableBrokers(cluster, probes);
        QuorumFacts quorum = awaitOr("the state of the quorum", quorum(), QuorumFacts.NONE);
        Probe controller = probes.get(cluster.controller());
        CompletableFuture<Map<TopicPartition, Reassignment>> moving =
                cluster.controller() < 0 || quorum.lacksLeader() || !isReady(controller)
                        ? CompletableFuture.completedFuture(Map.of())
                        : admin.partitions().reassignments();
        Map<TopicPartition, Reassignment> reassignments = awaitOr("the reassignments", moving, Map.of());
        Map<String, Map<String, ConfigValue>> topicSettings = new HashMap<>();
        awaitOr("the settings of topics", topics, Map.<ConfigResource, List<ConfigValue>>of())
                .forEach((topic, values) -> topicSettings.put(topic.name(), byKey(values)));
        List<LaggingReplica> lagging = laggingReplicas(cluster, reachableBrokers);
        if (!lagging.isEmpty()) {
            cluster = awaitOr("which replicas have joined their ISR", admin.cluster(), cluster);
        }
        if (controller instanceof Answered && wasNotServed(moving)) {
            // Metadata names the last controller, also when that has resigned and no other is elected.
            cluster = new ClusterDescription(cluster.id(), -1, cluster.brokers(), cluster.topics());
        }
        return Facts.of(
                clock.instant(),
                cluster,
                probes,
                reassignments,
                lagging,
                directories(reachableBrokers),
                new ClusterSettings(topicSettings, Map.of()),
                quorum);
    }

    /** A broker that is cut off from its cluster does not describe it, but its alarms say why. */
    private Facts alarmsOnly(RuntimeException failure) {
        Map<Integer, Probe> probes = BrokerSurvey.ofBootstrapServers(admin.probes());
        if (probes.values().stream()
                .noneMatch(probe ->
                        probe instanceof Answered answered && !answered.alarms().isEmpty())) {
            throw failure;
        }
        gaps.add("cannot find out the brokers and topics: no bootstrap server gives them");
        return Facts.of(
                clock.instant(),
                new ClusterDescription(null, -1, List.of(), List.of()),
                probes,
                Map.of(),
                List.of(),
                List.of(),
                new ClusterSettings(Map.of(), Map.of()),
                QuorumFacts.NONE);
    }

    private CompletableFuture<QuorumFacts> quorum() {
        return admin.metadataStore()
                .quorum()
                .thenApply(found -> new QuorumFacts(found, false))
                .exceptionallyCompose(failure -> failure.getCause() instanceof ApiException refused
                                && refused.error() == ErrorCode.LEADER_NOT_AVAILABLE
                        ? CompletableFuture.completedFuture(QuorumFacts.NO_LEADER)
                        : CompletableFuture.failedFuture(failure));
    }

    /** Whether a completed request has failed for want of an answer, rather than of a permission. */
    private static boolean wasNotServed(CompletableFuture<?> request) {
        try {
            Futures.await(request);
            return false;
        } catch (ApiException e) {
            return e.error().isRetriable();
        } catch (UnreachableException e) {
            return false;
        }
    }

    /** A request to a controller that is not ready would wait until its timeout. */
    private static boolean isReady(@Nullable Probe probe) {
        return !(probe instanceof Answered answered)
                || answered.alarms().stream().allMatch(alarm -> alarm.level() == Alarm.Level.WARNING);
    }

    /** The reachable brokers; a request to any other would time out. */
    private static List<Integer> reachableBrokers(ClusterDescription cluster, Map<Integer, Probe> probes) {
        return cluster.brokers().stream()
                .map(BrokerDescription::id)
                .filter(id -> probes.get(id) instanceof Answered answered
                        && (answered.broker() == null || answered.broker().equals(id)))
                .toList();
    }

    /**
     * All facts that the brokers can provide.
     *
     * @param remote whether the bootstrap servers are other machines
     */
    public Facts collectAll(boolean remote) {
        Facts now = collect(TOPIC_KEYS);
        if (!now.isDescribed()) {
            return now;
        }
        List<Integer> reachableBrokers = reachableBrokers(now.cluster(), now.probes());
        Map<TopicPartition, PartitionDescription> partitions = now.partitions();
        List<TopicPartition> led = partitions.entrySet().stream()
                .filter(partition ->
                        reachableBrokers.contains(partition.getValue().leader()))
                .map(Map.Entry::getKey)
                .toList();
        long nowMs = now.now().toEpochMilli();
        Map<Integer, Map<String, ConfigValue>> brokers = new TreeMap<>();
        reachableBrokers.forEach(id -> brokers.put(
                id,
                byKey(awaitOr(
                        "the settings of broker " + id,
                        admin.configs().describe(ConfigResource.broker(id)),
                        List.<ConfigValue>of()))));
        // A search by time would wait for a failing bucket, and its alarm has the forecast.
        boolean lacksBucket = now.probes().keySet().stream()
                .flatMap(broker -> now.alarms(broker).stream())
                .anyMatch(alarm -> alarm.name().startsWith("bucket-"));
        List<TopicPartition> searchable = led.stream()
                .filter(name -> !lacksBucket || !isTiered(name, now))
                .toList();
        return new Facts(
                now.now(),
                now.cluster(),
                now.probes(),
                now.reassignments(),
                now.laggingReplicas(),
                now.directories(),
                new ClusterSettings(now.settings().topics(), brokers),
                now.quorum(),
                remote,
                bytesPerHour(searchable, now, nowMs - RATE_HOURS * HOUR_MS),
                List.copyOf(awaitOr(
                                "records with timestamps in the future",
                                admin.logs().offsetsAt(searchable, nowMs + HOUR_MS),
                                Map.<TopicPartition, Long>of())
                        .keySet()),
                idleGroups(reachableBrokers, name -> !partitions.containsKey(name) || led.contains(name), now.now()),
                null,
                null);
    }

    private static boolean isTiered(TopicPartition name, Facts facts) {
        return Boolean.parseBoolean(facts.settings().ofTopic(name.topic(), TopicTiering.ENABLE, "false"));
    }

    /** Estimates each log's growth from the number of records since {@code sinceMs} and their average size. */
    private Map<TopicPartition, Long> bytesPerHour(List<TopicPartition> led, Facts facts, long sinceMs) {
        Map<TopicPartition, Long> recent =
                awaitOr("how fast logs grow", admin.logs().offsetsAt(led, sinceMs), Map.of());
        Map<TopicPartition, Long> ends = awaitOr(
                "the ends of the logs", admin.logs().ends(recent.keySet()).thenApply(PartialResult::all), Map.of());
        Map<TopicPartition, Long> starts = awaitOr(
                "the starts of the logs", admin.logs().starts(recent.keySet()).thenApply(PartialResult::all), Map.of());
        List<TopicPartition> tiered =
                recent.keySet().stream().filter(name -> isTiered(name, facts)).toList();
        Map<TopicPartition, TierDescription> tiers = tiered.isEmpty()
                ? Map.of()
                : awaitOr("the tiers of the logs", admin.logs().tiers(tiered), Map.of());
        Map<TopicPartition, Long> sizes = new HashMap<>();
        facts.directories()
                .forEach(directory ->
                        directory.replicas().forEach((name, replica) -> sizes.merge(name, replica.bytes(), Math::max)));
        Map<TopicPartition, Long> rates = new HashMap<>();
        recent.forEach((name, first) -> {
            long end = ends.getOrDefault(name, first);
            // The size is that of the local records.
            TierDescription tier = tiers.get(name);
            long records =
                    Math.max(1, end - (tier == null ? starts.getOrDefault(name, first) : tier.localStartOffset()));
            rates.put(name, (long) ((double) sizes.getOrDefault(name, 0L) / records * (end - first) / RATE_HOURS));
        });
        return rates;
    }

    /** @param readable whether the leader of a partition answers, or the partition does not exist */
    private List<IdleGroup> idleGroups(List<Integer> coordinators, Predicate<TopicPartition> readable, Instant now) {
        List<IdleGroup> idle = new ArrayList<>();
        for (int coordinator : coordinators) {
            for (GroupListing group : awaitOr(
                    "the groups of broker " + coordinator, admin.groups().list(coordinator), List.<GroupListing>of())) {
                if (group.state().equals(GroupListing.EMPTY) || group.state().equals(GroupListing.DEAD)) {
                    idle.add(idleGroup(group, readable, now));
                }
            }
        }
        return idle;
    }

    private IdleGroup idleGroup(GroupListing listing, Predicate<TopicPartition> readable, Instant now) {
        String group = listing.group();
        Map<TopicPartition, Long> committed = new TreeMap<>(awaitOr(
                "the offsets of group " + group, admin.groups().offsets(listing), Map.<TopicPartition, Long>of()));
        committed.keySet().removeIf(readable.negate());
        Map<TopicPartition, Long> recent = awaitOr(
                "the lag of group " + group,
                admin.logs().offsetsAt(committed.keySet(), now.toEpochMilli() - RECENT_MS),
                Map.of());
        return new IdleGroup(
                group,
                PartitionLag.of(admin, committed.keySet(), committed, now),
                !recent.isEmpty(),
                listing.isShare());
    }

    private static Map<String, ConfigValue> byKey(Collection<ConfigValue> values) {
        Map<String, ConfigValue> byKey = new HashMap<>();
        values.forEach(value -> byKey.put(value.name(), value));
        return byKey;
    }

    private List<LogDirDescription> directories(List<Integer> brokers) {
        Map<Integer, CompletableFuture<List<LogDirDescription>>> requests = new TreeMap<>();
        brokers.forEach(id -> requests.put(id, admin.logs().directories(id)));
        List<LogDirDescription> all = new ArrayList<>();
        requests.forEach(
                (id, request) -> all.addAll(awaitOr("the log directories of broker " + id, request, List.of())));
        return all;
    }

    /** Takes two samples of the replicas outside of their ISR, if there are any. */
    private List<LaggingReplica> laggingReplicas(ClusterDescription cluster, List<Integer> brokers) {
        Map<Integer, Set<TopicPartition>> byLeader = new TreeMap<>();
        Map<Integer, List<TopicPartition>> outOfSync = new TreeMap<>();
        for (TopicDescription topic : cluster.topics()) {
            for (PartitionDescription partition : topic.partitions()) {
                TopicPartition name = new TopicPartition(topic.name(), partition.partition());
                for (int replica : partition.replicas()) {
                    if (!partition.inSync().contains(replica)
                            && brokers.contains(replica)
                            && brokers.contains(partition.leader())) {
                        byLeader.computeIfAbsent(partition.leader(), id -> new TreeSet<>())
                                .add(name);
                        outOfSync
                                .computeIfAbsent(replica, id -> new ArrayList<>())
                                .add(name);
                    }
                }
            }
        }
        if (outOfSync.isEmpty()) {
            return List.of();
        }
        Map<Integer, Map<TopicPartition, Long>> before = ends(outOfSync);
        Map<TopicPartition, Long> leadersBefore = leaderEnds(byLeader);
        pause.sleep(SAMPLE_INTERVAL);
        Map<Integer, Map<TopicPartition, Long>> after = ends(outOfSync);
        Map<TopicPartition, Long> leadersAfter = leaderEnds(byLeader);
        List<LaggingReplica> laggingReplicas = new ArrayList<>();
        after.forEach((broker, ends) -> {
            Map<TopicPartition, Long> missing = new HashMap<>();
            ends.forEach((name, end) -> {
                if (end < leadersAfter.getOrDefault(name, end)) {
                    missing.put(name, end);
                }
            });
            Map<TopicPartition, Long> sinceMs =
                    awaitOr("when the records were written", admin.logs().timestampsAt(missing), Map.of());
            for (TopicPartition name : outOfSync.getOrDefault(broker, List.of())) {
                laggingReplicas.add(new LaggingReplica(
                        name,
                        broker,
                        lag(leadersAfter.get(name), ends.get(name)),
                        lag(
                                leadersBefore.get(name),
                                before.getOrDefault(broker, Map.of()).get(name)),
                        instant(sinceMs.get(name))));
            }
        });
        return laggingReplicas;
    }

    private static long lag(@Nullable Long leaderEnd, @Nullable Long end) {
        return leaderEnd == null || end == null ? LaggingReplica.UNKNOWN : Math.max(0, leaderEnd - end);
    }

    private static @Nullable Instant instant(@Nullable Long ms) {
        return ms == null || ms < 0 ? null : Instant.ofEpochMilli(ms);
    }

    /** Asks each leader as a replica: a consumer's request would be repeated as long as one of them has no log. */
    private Map<TopicPartition, Long> leaderEnds(Map<Integer, Set<TopicPartition>> byLeader) {
        Map<TopicPartition, Long> all = new HashMap<>();
        ends(byLeader).values().forEach(all::putAll);
        return all;
    }

    private Map<Integer, Map<TopicPartition, Long>> ends(Map<Integer, ? extends Collection<TopicPartition>> replicas) {
        Map<Integer, Map<TopicPartition, Long>> ends = new TreeMap<>();
        replicas.forEach((broker, names) -> ends.put(
                broker, awaitOr("the replicas of broker " + broker, admin.logs().ends(broker, names), Map.of())));
        return ends;
    }

    private <T> T awaitOr(String what, CompletableFuture<? extends T> answer, T otherwise) {
        try {
            return Futures.await(answer);
        } catch (ApiException | UnreachableException e) {
            gaps.add("cannot find out " + what + ": " + e.getMessage());
            return otherwise;
        }
    }
}
