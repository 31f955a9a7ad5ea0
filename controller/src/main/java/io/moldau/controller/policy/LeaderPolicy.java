package io.moldau.controller.policy;

/**
 * The settings of the controller that concern leaders.
 *
 * @param unclean whether, unless a topic says otherwise, a replica outside the ISR may be elected
 * @param balanceIntervalMs how often preferred leaders are elected again; 0 for never
 * @param imbalancePercent the share of a broker's preferred partitions that may have another leader
 */
public record LeaderPolicy(boolean unclean, long balanceIntervalMs, int imbalancePercent) {

    /** Leaders change only when brokers come or go. */
    public static final LeaderPolicy NO_AUTO_REBALANCE = new LeaderPolicy(false, 0, 100);
}
