package io.moldau.broker.coordinator.group.record;

import org.jspecify.annotations.Nullable;

/**
 * A member of a generation, as it is in the log. Two records are equal only if they share their arrays.
 *
 * @param instanceId the {@code group.instance.id} of a static member (KIP-345), null for a dynamic one
 * @param clientHost its address, such as {@code /127.0.0.1}
 * @param subscription its metadata for the chosen protocol; must not be changed
 * @param assignment made by the leader; must not be changed
 */
@SuppressWarnings("ArrayRecordComponent")
public record StoredMember(
        String memberId,
        @Nullable String instanceId,
        String clientId,
        String clientHost,
        int rebalanceTimeoutMs,
        int sessionTimeoutMs,
        byte[] subscription,
        byte[] assignment) {}
