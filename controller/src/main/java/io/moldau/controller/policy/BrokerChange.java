package io.moldau.controller.policy;

import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterChange;
import io.moldau.controller.cluster.ClusterChange.BrokerAppeared;
import io.moldau.controller.cluster.ClusterChange.BrokerGone;
import io.moldau.controller.cluster.ClusterChange.BrokerReaddressed;
import io.moldau.controller.cluster.ClusterDelta;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Decides on brokers that registered, changed their addresses, or whose registration ended. A broker with a new registration was gone in
 * between, however briefly, so the decision removes the old registration before it adds the new one.
 */
public final class BrokerChange {

    private BrokerChange() {}

    /**
     * Removes the brokers that are gone, and replaces them where they lead. Those partitions serve nobody, so they do
     * not wait for the more numerous ones that only lose a follower. The answer is whether any broker is gone; {@link
     * #decide} must be the next decision.
     *
     * @param live every broker that is registered and can be reached, by id
     */
    public static Decision<Boolean> replaceLeaders(ClusterImage image, Map<Integer, BrokerRegistration> live) {
        List<ClusterChange> gone = gone(image, live);
        Decision.Builder builder = new Decision.Builder();
        if (!gone.isEmpty()) {
            gone.forEach(builder::change);
            ReelectAll.replaceLeaders(builder, builder.appliedTo(image));
        }
        return builder.answer(!gone.isEmpty());
    }

    /**
     * Like {@link #replaceLeaders}, where one fact can stand for all writes: the brokers leave every ISR at once. The
     * answer is false, as no ISR is left to mend.
     */
    public static Decision<Boolean> removeGone(ClusterImage image, Map<Integer, BrokerRegistration> live) {
        List<ClusterChange> gone = gone(image, live);
        Decision.Builder builder = new Decision.Builder();
        if (!gone.isEmpty()) {
            ReelectAll.admit(builder, apply(builder, image, gone), List.of());
        }
        return builder.answer(false);
    }

    /**
     * Elects leaders for the brokers that are live now. The answer holds the partitions that lost their last in-sync
     * replica because it may lack records.
     *
     * @param live every broker that is registered and can be reached, by id
     * @param deadInIsrs whether an ISR may hold a broker that the image lacks
     */
    public static Decision<List<TopicPartition>> decide(
            ClusterImage image, Map<Integer, BrokerRegistration> live, boolean deadInIsrs) {
        List<BrokerRegistration> appeared = new ArrayList<>();
        List<ClusterChange> readdressed = new ArrayList<>(0);
        for (BrokerRegistration now : live.values()) {
            BrokerRegistration known = image.brokers().get(now.id());
            if (known == null || known.epoch() != now.epoch()) {
                appeared.add(now);
            } else if (!known.endpoints().equals(now.endpoints())) {
                readdressed.add(new BrokerReaddressed(now));
            }
        }
        Decision.Builder builder = new Decision.Builder();
        List<TopicPartition> withoutIsr = new ArrayList<>(0);
        ClusterImage next = deadInIsrs ? ReelectAll.reelect(builder, image) : image;
        List<ClusterChange> gone = gone(image, live);
        if (!gone.isEmpty()) {
            next = ReelectAll.reelect(builder, apply(builder, next, gone));
        }
        for (BrokerRegistration broker : appeared) {
            if (broker.lostWrites()) {
                next = ReelectAll.removeFromIsrs(builder, next, broker.id(), topic -> true, withoutIsr);
            }
        }
        if (!appeared.isEmpty()) {
            next = apply(
                    builder, next, appeared.stream().map(BrokerAppeared::new).toList());
            ReelectAll.admit(builder, next, appeared);
        }
        readdressed.forEach(builder::change);
        return builder.answer(withoutIsr);
    }

    private static List<ClusterChange> gone(ClusterImage image, Map<Integer, BrokerRegistration> live) {
        List<ClusterChange> gone = new ArrayList<>();
        for (BrokerRegistration known : image.brokers().values()) {
            BrokerRegistration now = live.get(known.id());
            if (now == null || now.epoch() != known.epoch()) {
                gone.add(new BrokerGone(known.id()));
            }
        }
        return gone;
    }

    private static ClusterImage apply(
            Decision.Builder builder, ClusterImage image, List<? extends ClusterChange> changes) {
        changes.forEach(builder::change);
        return ClusterDelta.on(image, List.copyOf(changes)).apply(image);
    }
}
