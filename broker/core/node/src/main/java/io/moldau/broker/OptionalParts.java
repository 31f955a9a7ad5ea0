package io.moldau.broker;

import io.moldau.broker.api.configs.TieringRules;
import io.moldau.broker.metadata.FeatureLevels;
import io.moldau.broker.security.acl.AclFeed;
import io.moldau.broker.snapshot.Source;
import io.moldau.controller.membership.BrokerLifecycle;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What plugs into the core of a broker. The broker calls it on the controller loop, before it opens its logs. */
public interface OptionalParts {

    /** Leaves a broker that serves records, groups and transactions. */
    OptionalParts NONE = core -> List.of();

    /**
     * What a part may use of the core.
     *
     * @param acls null without an authorizer, and with a plug-in
     * @param relations those of all parts; any thread may ask once the broker is built
     */
    record Core(
            BrokerContext broker,
            ReplicationGraph replication,
            LogGraph logs,
            ControlPlane control,
            GroupGraph groups,
            FeatureLevels features,
            BrokerLifecycle membership,
            @Nullable AclFeed acls,
            Supplier<List<Source<?>>> relations) {}

    /** Builds the parts; called once. */
    List<Part> plugInto(Core core);

    /** Whether the parts keep records in a bucket. */
    default boolean hasBucket() {
        return false;
    }

    /** Tells which topics have records in the bucket; null without one. */
    default TieringRules.@Nullable RemoteRecords remoteRecords(BrokerContext broker) {
        return null;
    }
}
