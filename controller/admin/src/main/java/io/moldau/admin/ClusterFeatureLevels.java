package io.moldau.admin;

import io.moldau.admin.FeatureAdmin.Offer;
import io.moldau.config.ConfigSource;
import io.moldau.config.Feature;
import io.moldau.config.RemoteConfig;
import io.moldau.protocol.api.ClientSoftware;
import io.moldau.protocol.message.ApiVersionsRequest;
import io.moldau.protocol.message.ApiVersionsResponse;
import io.moldau.protocol.message.ApiVersionsResponse.FinalizedFeatureKey;
import io.moldau.protocol.message.UpdateFeaturesRequest;
import io.moldau.protocol.message.UpdateFeaturesRequest.FeatureUpdateKey;
import io.moldau.protocol.message.UpdateFeaturesResponse;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@link FeatureAdmin} over Kafka's protocol: ApiVersions has the levels in force, and settings have the stored ones. */
final class ClusterFeatureLevels implements FeatureAdmin {

    private static final byte UPGRADE = 1;
    private static final byte SAFE_DOWNGRADE = 2;

    private static final ApiVersionsRequest VERSIONS =
            new ApiVersionsRequest(ClientSoftware.NAME, ClientSoftware.VERSION);

    /** What a live broker offers. */
    private record Broker(int id, List<Offer> offers) {

        /** Level 0 for a feature that the broker does not know. */
        Offer offer(String name) {
            return offers.stream()
                    .filter(offer -> offer.name().equals(name))
                    .findFirst()
                    .orElseGet(() -> new Offer(name, 0, 0, 0, -1));
        }
    }

    private final RequestRouter router;
    private final ConfigAdmin configs;

    ClusterFeatureLevels(RequestRouter router, ConfigAdmin configs) {
        this.router = router;
        this.configs = configs;
    }

    @Override
    public CompletableFuture<List<Offer>> offers() {
        return router.sendToAny(VERSIONS, ApiVersionsResponse.class).thenApply(ClusterFeatureLevels::offers);
    }

    private static List<Offer> offers(ApiVersionsResponse answer) {
        ResponseErrors.check(answer.errorCode());
        Map<String, Short> levels = answer.finalizedFeatures().stream()
                .collect(Collectors.toMap(FinalizedFeatureKey::name, FinalizedFeatureKey::maxVersionLevel));
        return answer.supportedFeatures().stream()
                .map(feature -> new Offer(
                        feature.name(),
                        feature.minVersion(),
                        feature.maxVersion(),
                        levels.getOrDefault(feature.name(), (short) 0),
                        answer.finalizedFeaturesEpoch()))
                .sorted(Comparator.comparing(Offer::name))
                .toList();
    }

    private CompletableFuture<List<Broker>> brokers() {
        return router.<Broker>sendToEach(id -> router.sendToBroker(
                        id,
                        VERSIONS,
                        Short.MAX_VALUE,
                        ApiVersionsResponse.class,
                        answer -> List.of(new Broker(id, offers(answer)))))
                .thenApply(PartialResult::found);
    }

    @Override
    public CompletableFuture<List<FeatureDescription>> describe() {
        return brokers().thenCompose(brokers -> {
            Set<String> names = new TreeSet<>();
            brokers.forEach(broker -> broker.offers().forEach(offer -> names.add(offer.name())));
            if (names.isEmpty()) {
                return CompletableFuture.completedFuture(List.of());
            }
            List<ConfigResource> knowing = brokers.stream()
                    .filter(broker -> !broker.offers().isEmpty())
                    .map(broker -> ConfigResource.broker(broker.id()))
                    .toList();
            Set<String> keys = Stream.concat(names.stream().map(Feature::keyOf), Stream.of(RemoteConfig.URL))
                    .collect(Collectors.toSet());
            return configs.describe(knowing, keys)
                    .thenApply(settings -> names.stream()
                            .map(name -> description(name, brokers, settings))
                            .toList());
        });
    }

    private static FeatureDescription description(
            String name, List<Broker> brokers, Map<ConfigResource, List<ConfigValue>> settings) {
        int inForce = brokers.stream()
                .mapToInt(broker -> broker.offer(name).level())
                .min()
                .orElse(0);
        int highest = brokers.stream()
                .mapToInt(broker -> broker.offer(name).highest())
                .max()
                .orElse(0);
        // Without the key, as in Kafka with KRaft, what is in force is what is stored.
        int stored = settings.values().stream()
                .flatMap(List::stream)
                .filter(setting -> setting.name().equals(Feature.keyOf(name)))
                .flatMap(setting -> stored(setting).stream())
                .mapToInt(level -> Integer.parseInt(level.strip()))
                .max()
                .orElse(inForce);
        List<Broker> apart =
                name.equals(Feature.REMOTE.name()) && stored > 0 ? withOtherBuckets(brokers, settings) : List.of();
        List<Integer> lacking = brokers.stream()
                .filter(broker -> broker.offer(name).highest() < stored || apart.contains(broker))
                .map(Broker::id)
                .sorted()
                .toList();
        return new FeatureDescription(name, stored, inForce, highest, lacking);
    }

    /** The brokers outside the largest group that shares a bucket; of equal groups that with the lowest id counts. */
    private static List<Broker> withOtherBuckets(
            List<Broker> brokers, Map<ConfigResource, List<ConfigValue>> settings) {
        Map<String, List<Broker>> groups = brokers.stream()
                .filter(broker -> broker.offer(Feature.REMOTE.name()).highest() > 0)
                .sorted(Comparator.comparingInt(Broker::id))
                .collect(Collectors.groupingBy(
                        broker -> settings.getOrDefault(ConfigResource.broker(broker.id()), List.of()).stream()
                                .filter(setting -> setting.name().equals(RemoteConfig.URL))
                                .map(setting -> RemoteConfig.plainUrl(String.valueOf(setting.value())))
                                .findFirst()
                                .orElse(""),
                        LinkedHashMap::new,
                        Collectors.toList()));
        return groups.values().stream()
                .sorted(Comparator.comparingInt(group -> -group.size()))
                .skip(1)
                .flatMap(List::stream)
                .toList();
    }

    /** The level for all brokers, which limits those of single brokers; else that of this broker. */
    private static Optional<String> stored(ConfigValue setting) {
        return setting.layers().stream()
                .filter(layer -> layer.source() == ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG)
                .findFirst()
                .flatMap(layer -> Optional.ofNullable(layer.value()))
                .or(() -> Optional.ofNullable(setting.value()));
    }

    @Override
    public CompletableFuture<Void> raise(String feature, int level, boolean validateOnly) {
        return update(feature, level, UPGRADE, validateOnly);
    }

    @Override
    public CompletableFuture<Void> lower(String feature, int level, boolean validateOnly) {
        return update(feature, level, SAFE_DOWNGRADE, validateOnly);
    }

    /** Asks a broker that knows the feature, for the controller may be Kafka; without one the controller refuses. */
    private CompletableFuture<Void> update(String feature, int level, byte type, boolean validateOnly) {
        if (level != (short) level) {
            throw new IllegalArgumentException("no feature has the level " + level);
        }
        UpdateFeaturesRequest request = UpdateFeaturesRequest.builder()
                .timeoutMs(router.timeoutMs())
                .featureUpdates(List.of(FeatureUpdateKey.builder()
                        .feature(feature)
                        .maxVersionLevel((short) level)
                        .upgradeType(type)
                        .build()))
                .validateOnly(validateOnly)
                .build();
        return brokers()
                .thenCompose(brokers -> brokers.stream()
                        .filter(broker -> broker.offer(feature).highest() > 0)
                        .findFirst()
                        .map(broker -> router.sendToBroker(
                                broker.id(),
                                request,
                                Short.MAX_VALUE,
                                UpdateFeaturesResponse.class,
                                ClusterFeatureLevels::checked))
                        .orElseGet(() -> router.sendToController(
                                request, Short.MAX_VALUE, UpdateFeaturesResponse.class, answer -> checked(answer))))
                .thenAccept(done -> {});
    }

    private static UpdateFeaturesResponse checked(UpdateFeaturesResponse answer) {
        ResponseErrors.check(answer.errorCode(), answer.errorMessage());
        answer.results().forEach(result -> ResponseErrors.check(result.errorCode(), result.errorMessage()));
        return answer;
    }
}
