package io.moldau.broker.coordinator.group;

/**
 * A member that a group of the consumer protocol waits for.
 *
 * @param leftMs of its rebalance timeout; negative if that has passed
 */
public record AwaitedMember(String group, String member, long leftMs) {}
