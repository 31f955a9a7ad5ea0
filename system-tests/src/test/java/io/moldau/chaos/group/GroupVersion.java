package io.moldau.chaos.group;

import io.moldau.process.Limits;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.awaitility.Awaitility;

/** Changes the level of the feature that offers the consumer protocol, or of another. */
final class GroupVersion {

    private static final String NAME = "group.version";

    private GroupVersion() {}

    /** Stores a level, and waits until it is in force. */
    static void set(Admin admin, int level) throws Exception {
        set(admin, NAME, level);
    }

    static void set(Admin admin, String name, int level) throws Exception {
        var type = level == 0 ? FeatureUpdate.UpgradeType.SAFE_DOWNGRADE : FeatureUpdate.UpgradeType.UPGRADE;
        admin.updateFeatures(Map.of(name, new FeatureUpdate((short) level, type)), new UpdateFeaturesOptions())
                .all()
                .get();
        await(admin, name, level);
    }

    /** Waits until a level is in force. */
    static void await(Admin admin, int level) {
        await(admin, NAME, level);
    }

    static void await(Admin admin, String name, int level) {
        Awaitility.await().atMost(Limits.HANG).ignoreExceptions().until(() -> {
            var inForce = admin.describeFeatures()
                    .featureMetadata()
                    .get()
                    .finalizedFeatures()
                    .get(name);
            return level == (inForce == null ? 0 : inForce.maxVersionLevel());
        });
    }
}
