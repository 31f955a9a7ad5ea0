package io.moldau.controller.policy;

import io.moldau.config.TopicConfig;
import io.moldau.controller.cluster.ClusterChange.ConfigRemoved;
import io.moldau.controller.cluster.ClusterChange.ConfigSet;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.ConfigEntity;
import java.util.Map;
import java.util.Optional;

/** Decides on changed settings. Some of them allow or forbid unclean leader election. */
public final class ConfigChange {

    private ConfigChange() {}

    /**
     * Puts the stored settings of one entity into the image, and answers whether that of unclean elections changed.
     *
     * @param config the settings of {@code entity} as they are now stored; empty when it has none any more
     */
    public static Decision<Boolean> decide(
            ClusterImage image, ConfigEntity entity, Optional<Map<String, String>> config) {
        if (config.equals(Optional.ofNullable(image.configs().get(entity)))) {
            return Decision.none(false);
        }
        Decision.Builder builder = new Decision.Builder()
                .change(config.isPresent() ? new ConfigSet(entity, config.get()) : new ConfigRemoved(entity));
        Optional<Boolean> before = TopicConfig.uncleanLeaderElection(image.config(entity));
        return builder.answer(!before.equals(TopicConfig.uncleanLeaderElection(config.orElse(Map.of()))));
    }
}
