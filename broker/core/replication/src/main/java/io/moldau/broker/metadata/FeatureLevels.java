package io.moldau.broker.metadata;

import io.moldau.config.BrokerConfig;
import io.moldau.config.Feature;
import io.moldau.config.RemoteConfig;
import io.moldau.controller.store.BrokerAbilities;
import io.moldau.controller.store.FeatureNode;
import io.moldau.controller.store.MalformedNodeException;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides the level in force of each {@link Feature}: the lowest of the one that the operator allows and those that the
 * live brokers know. A broker lists what it knows in its registration. Controllers do not forward that, so each broker
 * watches all registrations. Written on the controller loop; any thread may ask.
 */
public final class FeatureLevels {

    private static final Logger LOG = LoggerFactory.getLogger(FeatureLevels.class);

    private final MetadataStore store;
    private final Supplier<MetadataImage> image;
    private final Supplier<BrokerConfig> config;
    private final boolean hasBucket;

    /** The brokers whose registrations are watched; the watches end with the ZooKeeper session. */
    private final Set<Integer> watched = new HashSet<>();

    private final CompletableFuture<Void> firstReading = new CompletableFuture<>();

    private final List<Runnable> listeners = new ArrayList<>();
    private long watchEpoch;
    private boolean raisedFeatureEpoch;

    /** The registrations read so far. Replaced, never changed. */
    private volatile Map<Integer, BrokerAbilities> brokers = Map.of();

    private volatile FinalizedFeatures inForce = FinalizedFeatures.UNKNOWN;
    private volatile boolean mayHaveProducersOfVersion2;

    private FeatureLevels(
            MetadataStore store, Supplier<MetadataImage> image, Supplier<BrokerConfig> config, boolean hasBucket) {
        this.hasBucket = hasBucket;
        this.store = store;
        this.image = image;
        this.config = config;
    }

    /** Follows the live brokers and the settings; on the controller loop, at startup. */
    public static FeatureLevels follow(
            MetadataStore store, MetadataCache metadata, CurrentBrokerConfig config, boolean hasBucket) {
        FeatureLevels levels = new FeatureLevels(store, metadata::image, config, hasBucket);
        metadata.listen(levels::onImage);
        config.listen(changed -> levels.update());
        levels.onImage(metadata.image());
        levels.readFirst();
        return levels;
    }

    /** The controller names the live brokers only after this one has registered, and clients connect before that. */
    private void readFirst() {
        store.children(StorePaths.BROKER_IDS, ids -> {
            if (!ids.isDone()) {
                firstReading.complete(null);
                return;
            }
            List<String> paths = ids.value().stream()
                    .map(id -> StorePaths.BROKER_IDS + "/" + id)
                    .toList();
            store.readAll(paths, nodes -> {
                if (nodes.isDone() && brokers.isEmpty()) {
                    inForce = inForce.offeringKafka4(
                            nodes.value().values().stream().allMatch(FeatureLevels::servesKafka4));
                }
                firstReading.complete(null);
            });
        });
    }

    private static boolean servesKafka4(StoredNode registration) {
        try {
            return BrokerAbilities.of(registration).servesKafka4();
        } catch (MalformedNodeException e) {
            return false;
        }
    }

    /** Completes on the loop, when {@link FinalizedFeatures#offersKafka4} is decided or the store has failed. */
    public CompletableFuture<Void> firstReading() {
        return firstReading;
    }

    private void onImage(MetadataImage next) {
        if (store.watchEpoch() != watchEpoch) {
            watchEpoch = store.watchEpoch();
            watched.clear();
            raisedFeatureEpoch = false;
        }
        Set<Integer> ids = new HashSet<>(next.brokers().keySet());
        ids.addAll(brokers.keySet());
        ids.stream().filter(watched::add).toList().forEach(this::watchRegistration);
        update();
    }

    /**
     * Reads a registration now and after each of its changes, also when the broker leaves and returns with other
     * features.
     */
    private void watchRegistration(int brokerId) {
        store.read(StorePaths.broker(brokerId), () -> watchRegistration(brokerId), outcome -> {
            if (!outcome.isDone()) {
                watched.remove(brokerId); // and is read again with the next image
                return;
            }
            Map<Integer, BrokerAbilities> next = new HashMap<>(brokers);
            outcome.value()
                    .ifPresentOrElse(
                            node -> next.put(brokerId, abilities(brokerId, node)), () -> next.remove(brokerId));
            brokers = Map.copyOf(next);
            update();
        });
    }

    private BrokerAbilities abilities(int brokerId, StoredNode registration) {
        try {
            BrokerAbilities abilities = BrokerAbilities.of(registration);
            if (abilities.offersUnasked() && !config.get().settings().isSet(Feature.TRANSACTIONS.key())) {
                LOG.warn(
                        "broker {} runs a release that offers transaction version 2 unasked, and this broker turns it"
                                + " off. To keep it: moldau feature raise transaction.version 2",
                        brokerId);
            }
            return abilities;
        } catch (MalformedNodeException e) {
            LOG.error("a broker's registration is ignored: {}", e.getMessage());
            return BrokerAbilities.NONE;
        }
    }

    private void update() {
        boolean knowsAll = !brokers.isEmpty()
                && brokers.keySet().containsAll(image.get().brokers().keySet());
        Map<Feature, Integer> levels = new HashMap<>();
        for (Feature feature : Feature.all()) {
            int level = feature.equals(Feature.REMOTE) && brokersByBucket().size() > 1 ? 0 : allowed(feature);
            for (BrokerAbilities broker : brokers.values()) {
                level = Math.min(level, broker.highest(feature));
            }
            if (!knowsAll && level > inForce.level(feature)) {
                if (inForce.epoch() < 0) {
                    return; // a lower level would overrule this one in every producer that connects meanwhile
                }
                level = inForce.level(feature);
            }
            levels.put(feature, level);
        }
        for (Feature feature : Feature.all()) {
            if (levels.getOrDefault(feature, 0) != inForce.level(feature)) {
                LOG.info("the cluster has {} {}", feature.name(), levels.get(feature));
            }
        }
        FinalizedFeatures before = inForce;
        inForce = FinalizedFeatures.of(levels)
                .withBucket(hasBucket)
                .offeringKafka4((knowsAll || inForce.offersKafka4())
                        && brokers.values().stream().allMatch(BrokerAbilities::servesKafka4));
        if (!inForce.equals(before)) {
            listeners.forEach(Runnable::run);
        }
        if (inForce.hasEpochPerTransaction()) {
            mayHaveProducersOfVersion2 = true;
        }
        if (mayHaveProducersOfVersion2 && !raisedFeatureEpoch) {
            raisedFeatureEpoch = true;
            FeatureNode.raiseEpochAboveZero(store, raised -> raisedFeatureEpoch = raised);
        }
    }

    /** The level that the operator allows, which may be above the one in force. */
    public int allowed(Feature feature) {
        return feature.allowedBy(config.get().settings());
    }

    /** Runs a listener on the controller loop after each change of the levels in force; on that loop, at startup. */
    public void listen(Runnable listener) {
        listeners.add(listener);
    }

    /** The levels in force. */
    public FinalizedFeatures inForce() {
        return inForce;
    }

    /** The ids of the live brokers that do not know this level, sorted. */
    public List<Integer> lacking(Feature feature, int level) {
        return brokers.entrySet().stream()
                .filter(broker -> broker.getValue().highest(feature) < level)
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /** Why tiered storage cannot be in force at any stored level, with the remedy; empty if it can. */
    public Optional<String> obstacleToTiering() {
        String settings = RemoteConfig.ENABLE + "=true and the same " + RemoteConfig.URL;
        List<Integer> without = lacking(Feature.REMOTE, 1);
        if (!hasBucket) {
            return Optional.of("tiered storage is off on this broker; start every broker with " + settings);
        } else if (!without.isEmpty()) {
            return Optional.of("brokers " + without
                    + " have no bucket, or are Kafka or an older Moldau; start every broker with this release, "
                    + settings);
        }
        Collection<List<Integer>> groups = brokersByBucket();
        return groups.size() > 1
                ? Optional.of("the brokers have different buckets, "
                        + groups.stream().map(List::toString).collect(Collectors.joining(" one and "))
                        + " another; give all the same " + RemoteConfig.URL)
                : Optional.empty();
    }

    private Collection<List<Integer>> brokersByBucket() {
        Map<String, List<Integer>> groups = new LinkedHashMap<>();
        new TreeMap<>(brokers)
                .forEach((id, broker) -> groups.computeIfAbsent(broker.bucket(), any -> new ArrayList<>())
                        .add(id));
        return groups.values();
    }

    /**
     * Whether a running producer may have heard of transaction version 2: it was in force while this broker ran, or the
     * operator has set a level, perhaps to lower it.
     */
    public boolean mayHaveProducersOfVersion2() {
        return mayHaveProducersOfVersion2 || config.get().settings().isSet(Feature.TRANSACTIONS.key());
    }

    /** Whether a live broker is known to coordinate transactions; early versions of Moldau do not. */
    public boolean coordinatesTransactions(int brokerId) {
        return brokers.getOrDefault(brokerId, BrokerAbilities.NONE).coordinatesTransactions();
    }
}
