package io.moldau.broker.quota;

import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.config.QuotaEntity;
import io.moldau.config.QuotaType;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.protocol.security.Identity;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The plug-in of {@code client.quota.callback.class}. Several threads call it at once; it may block and throw. */
public interface QuotaCallbackPort {

    /**
     * One quota of a client.
     *
     * @param tags clients with equal tags share the quota
     * @param limit in the unit of the quota's type
     */
    record Tagged(Map<String, String> tags, double limit) {}

    /** The quotas of a client, without the types of which it has none. */
    Map<QuotaType, Tagged> quotasOf(Identity identity, String clientId);

    /** Passes on a stored quota of a user or client id; a limit of null is a removal. */
    void updateQuota(QuotaType type, QuotaEntity entity, @Nullable Double limit);

    /** Passes on the cluster's metadata; not as an image, whose collections the module of plug-ins cannot see. */
    void updateCluster(
            int controllerId, Map<Integer, BrokerRegistration> live, Map<String, Collection<PartitionMetadata>> topics);
}
