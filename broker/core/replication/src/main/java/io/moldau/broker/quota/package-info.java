/**
 * Limits on rates. A quota holds for the whole broker, whose connections and partitions live on several loops, so the
 * loops share it: an immutable measurement, replaced by compare-and-set.
 *
 * <p>For clients: {@link io.moldau.broker.quota.ClientQuotas} finds the quotas that apply, {@link
 * io.moldau.broker.quota.RequestQuotas} counts a request in their token buckets, and {@link
 * io.moldau.broker.quota.ConnectionThrottle} mutes the connection. {@link io.moldau.broker.quota.ConnectionRates}
 * limits new connections.
 *
 * <p>For throttled replicas: a {@link io.moldau.broker.quota.ReplicationQuota} compares a {@link
 * io.moldau.broker.quota.SampledRate} with a limit that may change at any time.
 */
@NullMarked
package io.moldau.broker.quota;

import org.jspecify.annotations.NullMarked;
