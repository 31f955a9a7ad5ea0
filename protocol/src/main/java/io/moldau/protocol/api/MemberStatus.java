package io.moldau.protocol.api;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What the coordinator knows of a member of a group of the consumer protocol (KIP-848) or a share group, besides the partitions that it
 * owns.
 *
 * @param epoch of the last target that the member has reached; -2 while a static member is away
 * @param isClassic whether the member itself speaks the classic protocol; null if the broker does not say
 * @param rack its {@code client.rack}; null without one
 * @param topics those that it subscribes to by name, in order
 * @param pattern the regular expression that it subscribes to; null without one
 * @param target the partitions that it is to own, in order
 * @param unreleased the partitions that it owns although they are not in its target, in order
 */
public record MemberStatus(
        int epoch,
        @Nullable Boolean isClassic,
        @Nullable String rack,
        List<String> topics,
        @Nullable String pattern,
        List<TopicPartition> target,
        List<TopicPartition> unreleased,
        Progress progress) {

    /** How far a member has come towards its target. */
    public enum Progress {
        /** It owns its target. */
        SETTLED,
        /** It has yet to release partitions, which their next owners wait for. */
        REVOKING,
        /** It has nothing to release, and learns of the target with its next heartbeat. */
        BEHIND,
        /** It waits for partitions of its target. */
        WAITING,
        /** A static member that has left, and keeps its partitions until it returns or its session ends. */
        AWAY;

        /** The name in lower case, as commands and relations show it. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
