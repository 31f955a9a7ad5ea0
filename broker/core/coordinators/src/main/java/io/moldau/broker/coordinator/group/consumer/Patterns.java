package io.moldau.broker.coordinator.group.consumer;

import com.google.re2j.Pattern;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Matches;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.StoredConsumerGroup;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.pattern.BoundedPatterns;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.message.ConsumerGroupMemberMetadataValue;
import io.moldau.protocol.message.ConsumerGroupRegularExpressionValue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the topics that match the patterns of a group, off the loop. A pattern shows the topics that one of its
 * subscribers may describe. It is resolved again when that member's rights change, or a topic is created.
 */
final class Patterns {
    private static final Logger LOG = LoggerFactory.getLogger(Patterns.class);

    private static final int MAX_LENGTH = 4_000;
    private static final int MAX_INSTRUCTIONS = 5_000;

    /** Bounds the work for a group while topics are created one after the other. */
    private static final int PAUSE_MS = 1_000;

    /** What the latest resolution of a pattern began with. */
    private static final class Resolution {
        final String memberId;
        final MemberClient client;
        final long topicsCreated;
        boolean isRunning = true;
        boolean hasFailed;
        long endedMs;

        Resolution(String memberId, MemberClient client, long topicsCreated) {
            this.memberId = memberId;
            this.client = client;
            this.topicsCreated = topicsCreated;
        }
    }

    private final ConsumerGroup group;
    private final Map<String, Resolution> resolutions = new HashMap<>();

    Patterns(ConsumerGroup group) {
        this.group = group;
    }

    /** @throws ApiException INVALID_REGULAR_EXPRESSION if the pattern is malformed or too large */
    static Pattern compile(String pattern) {
        if (pattern.length() > MAX_LENGTH) {
            throw invalid("has more than " + MAX_LENGTH + " characters");
        }
        try {
            return BoundedPatterns.compile(pattern, 0, MAX_INSTRUCTIONS);
        } catch (IllegalArgumentException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    private static ApiException invalid(String problem) {
        return new ApiException(ErrorCode.INVALID_REGULAR_EXPRESSION, "the pattern " + problem);
    }

    /** Begins to resolve the pattern of a member that was just heard, unless its topics are known. */
    void refresh(String memberId, MemberClient client) {
        String pattern = StoredConsumerGroup.patternOf(group.member(memberId));
        if (pattern.isEmpty()) {
            return;
        }
        long topicsCreated = group.ports().topicsCreated().getAsLong();
        MetadataImage image = group.ports().image().get();
        Resolution last = resolutions.get(pattern);
        if (!image.isComplete() || (last != null && !isOutdated(pattern, last, memberId, client, topicsCreated))) {
            return;
        }
        Resolution resolution = new Resolution(memberId, client, topicsCreated);
        resolutions.put(pattern, resolution);
        group.ports()
                .background()
                .run(() -> matches(compile(pattern), image), group.context().loop(), (topics, failure) -> {
                    if (topics == null) {
                        onResolved(pattern, resolution, null, failure);
                    } else {
                        client.describable(
                                topics, group.context().loop(), shown -> onResolved(pattern, resolution, shown, null));
                    }
                });
    }

    private boolean isOutdated(
            String pattern, Resolution last, String memberId, MemberClient client, long topicsCreated) {
        if (last.isRunning || group.context().nowMs() < last.endedMs + PAUSE_MS) {
            return false;
        }
        ConsumerGroupMemberMetadataValue asker = group.stored().member(last.memberId);
        boolean speaksForPattern = memberId.equals(last.memberId)
                || asker == null
                || !StoredConsumerGroup.patternOf(asker).equals(pattern);
        return last.hasFailed
                || last.topicsCreated != topicsCreated
                || (speaksForPattern && !client.hasRightsOf(last.client));
    }

    private static List<String> matches(Pattern pattern, MetadataImage image) {
        return image.topics().keySet().stream()
                .filter(pattern::matches)
                .sorted()
                .toList();
    }

    private void onResolved(
            String pattern, Resolution resolution, @Nullable List<String> topics, @Nullable Throwable failure) {
        if (resolutions.get(pattern) != resolution) {
            return;
        }
        resolution.isRunning = false;
        resolution.endedMs = group.context().nowMs();
        Throwable cause = failure;
        if (resolution.client.lacksDecisions()) {
            // The result holds for all members with this pattern, which would give up their partitions.
            cause = new IllegalStateException("the authorizer has failed");
        } else if (topics != null) {
            try {
                store(pattern, topics);
            } catch (ApiException e) {
                cause = e;
            }
        }
        if (cause != null) {
            resolution.hasFailed = true;
            LOG.warn("{}: failed to resolve the pattern {}: {}", group, LogSafe.safe(pattern), cause.toString());
        }
    }

    private void store(String pattern, List<String> topics) {
        StoredConsumerGroup stored = group.stored();
        List<String> before = stored.matches(pattern);
        if (topics.equals(before)) {
            return;
        }
        long nowMs = group.context().clock().wallMs();
        List<GroupRecord> records =
                List.of(new Matches(group.id(), pattern, new ConsumerGroupRegularExpressionValue(topics, 0, nowMs)));
        // A member may still have the target of its former pattern, which it does not consume.
        boolean hasFormerTargets = stored.members().entrySet().stream()
                .anyMatch(member ->
                        StoredConsumerGroup.patternOf(member.getValue()).equals(pattern)
                                && !stored.target(member.getKey()).isEmpty());
        if (before == null && topics.isEmpty() && !hasFormerTargets) {
            group.log().append(group.opened(records));
        } else {
            group.raiseEpoch(records, "a pattern matches " + topics.size() + " topics");
        }
    }

    /** Whether the topics of a pattern are being looked for. */
    boolean isResolving(String pattern) {
        Resolution last = resolutions.get(pattern);
        return last != null && last.isRunning;
    }

    /** Forgets the patterns without subscribers. */
    void dropUnused() {
        resolutions.keySet().removeIf(pattern -> group.stored().subscribersOf(pattern) == 0);
    }

    /** Ignores the resolutions that still run. */
    void stop() {
        resolutions.clear();
    }
}
