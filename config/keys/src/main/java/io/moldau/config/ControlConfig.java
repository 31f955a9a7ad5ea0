package io.moldau.config;

import java.util.concurrent.TimeUnit;

/**
 * The settings of the controller, and of a broker's requests to it.
 *
 * @param unclean whether a replica outside the ISR may become the leader when no in-sync replica is alive, unless the
 *     topic overrides it
 * @param balanceIntervalMs how often the controller moves leaders back to the preferred replicas; 0 for never
 * @param imbalancePercent percentage of a broker's preferred partitions that other brokers may lead before leaders are
 *     moved back
 * @param controlledShutdown whether a stopping broker first moves its leaders to other brokers (controlled shutdown)
 * @param shutdownAttempts how many times a stopping broker sends ControlledShutdown requests, at least once
 * @param timeoutMs how long to wait for a connection or a response
 */
public record ControlConfig(
        boolean unclean,
        long balanceIntervalMs,
        int imbalancePercent,
        boolean controlledShutdown,
        int shutdownAttempts,
        long shutdownBackoffMs,
        int timeoutMs) {

    static ControlConfig of(Settings settings) {
        long balanceSeconds = settings.getBoolean("auto.leader.rebalance.enable")
                ? settings.getLong("leader.imbalance.check.interval.seconds")
                : 0;
        return new ControlConfig(
                settings.getBoolean("unclean.leader.election.enable"),
                TimeUnit.SECONDS.toMillis(balanceSeconds),
                settings.getInt("leader.imbalance.per.broker.percentage"),
                settings.getBoolean("controlled.shutdown.enable"),
                Math.max(1, settings.getInt("controlled.shutdown.max.retries")),
                Math.max(0, settings.getLong("controlled.shutdown.retry.backoff.ms")),
                Math.max(1, settings.getInt("controller.socket.timeout.ms")));
    }
}
