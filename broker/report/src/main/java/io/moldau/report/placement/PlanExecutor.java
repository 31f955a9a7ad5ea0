package io.moldau.report.placement;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.TopicDescription;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.admin.UnreachableException;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.Pause;
import io.moldau.report.Quantity;
import io.moldau.report.RefusalException;
import io.moldau.report.placement.Plan.Move;
import java.io.PrintStream;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Carries out a {@link Plan} and waits for its end. The cluster itself moves the replicas: when this process ends
 * early, the move goes on, and with it the throttle, which the next command removes.
 */
public final class PlanExecutor {

    private static final Duration POLL = Duration.ofMillis(500);
    private static final int MAX_ASKS = 10;
    private static final long REPORT_MS = 5000;

    /** Each failure may take as long as a request's timeout. */
    private static final int MAX_FAILURES = 10;

    /** The partition has its preferred leader, or has been deleted during the move. */
    private static final Set<ErrorCode> NOTHING_TO_ELECT =
            Set.of(ErrorCode.ELECTION_NOT_NEEDED, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);

    private final Admin admin;
    private final Throttle throttle;
    private final PrintStream err;
    private final InstantSource clock;
    private final Pause pause;

    /**
     * An executor for one thread at a time.
     *
     * @param err receives the progress
     */
    public PlanExecutor(Admin admin, PrintStream err, InstantSource clock, Pause pause) {
        this.admin = admin;
        this.throttle = new Throttle(admin, err);
        this.err = err;
        this.clock = clock;
        this.pause = pause;
    }

    /** Removes the throttle of a move that completed after its command had exited. */
    public void removeLeftovers() {
        if (throttle.removeLeftovers()) {
            err.println("Removed the throttle that an earlier move had left.");
        }
    }

    /**
     * Throttles the moves of a plan and hands them to the controller. If that fails, no throttle stays.
     *
     * @param earlier moves that have begun already, to throttle and to wait for as well
     * @param limit bytes per second, or null for none
     */
    public Begun begin(Plan plan, List<Move> earlier, @Nullable Long limit) {
        List<Move> moves = new ArrayList<>(earlier);
        moves.addAll(plan.moves());
        boolean isCopying = moves.stream().anyMatch(Move::isCopying);
        boolean isThrottled = limit != null && isCopying;
        Map<TopicPartition, List<Integer>> targets = plan.targets();
        Map<TopicPartition, ApiException> refused;
        try {
            if (limit != null && isThrottled) {
                throttle.apply(moves, limit);
            }
            refused = targets.isEmpty()
                    ? Map.of()
                    : Futures.await(admin.partitions().reassign(targets));
        } catch (ApiException e) {
            throw isThrottled ? withoutThrottle(e) : e;
        }
        refused.forEach((partition, reason) -> err.println("moldau: " + partition + ": " + reason.getMessage()));
        moves.removeIf(move -> refused.containsKey(move.partition()));
        return new Begun(
                moves, isCopying, isThrottled, refused.size(), plan.moves().size());
    }

    private ApiException withoutThrottle(ApiException failure) {
        try {
            throttle.removeLeftovers();
        } catch (ApiException | UnreachableException e) {
            err.println("moldau: the throttle may still be set: " + e.getMessage());
        }
        return failure;
    }

    /**
     * Moves that the cluster carries out.
     *
     * @param isCopying whether replicas are copied, which may take hours
     * @param refused how many of the {@code planned} partitions the controller has refused
     */
    public record Begun(List<Move> moves, boolean isCopying, boolean isThrottled, int refused, int planned) {

        /** Throws a {@link RefusalException} if the controller has refused a partition. */
        public void requireAccepted() {
            if (refused > 0) {
                throw new RefusalException("the controller refused " + refused + " of " + planned + " partitions");
            }
        }
    }

    /**
     * Waits until the replicas are copied, lets the preferred leaders take over, and removes the throttle.
     *
     * @throws RefusalException if the controller has refused a partition, a move is cancelled, or a preferred leader
     *     does not take over, after the others have moved
     */
    public void finish(Begun begun) {
        long startMs = clock.millis();
        await(begun.moves(), startMs);
        List<TopicPartition> stayed = stayed(begun.moves());
        int moved = begun.moves().size() - stayed.size();
        if (stayed.isEmpty() && moved > 0) {
            err.println("Moved " + (moved == 1 ? "1 partition" : moved + " partitions") + " in "
                    + Quantity.duration(clock.millis() - startMs) + ".");
        }
        int notElected;
        try {
            notElected = elect(begun.moves());
        } catch (ApiException e) {
            throw withoutThrottle(e);
        }
        throttle.removeLeftovers();
        begun.requireAccepted();
        if (!stayed.isEmpty()) {
            throw new RefusalException(
                    Plan.named(stayed) + " did not move: another command has cancelled or replaced the move");
        }
        if (notElected > 0) {
            throw new RefusalException(
                    (notElected == 1 ? "1 partition keeps its leader" : notElected + " partitions keep their leader")
                            + " for now; run this again when their first replicas are in sync");
        }
    }

    /** What an operator does who does not wait for {@link #finish}. */
    public String followUpHint(Begun begun) {
        return "moldau partition reassign --list shows what is left"
                + (begun.isThrottled() ? ", and removes the throttle at the end." + throttle.leftoverWarning() : ".");
    }

    private void await(List<Move> moves, long startMs) {
        Map<TopicPartition, List<Integer>> adding = new HashMap<>();
        moves.forEach(move -> adding.put(move.partition(), move.adding()));
        long reportMs = startMs;
        CopyProgress progress = new CopyProgress(adding, startMs);
        for (int left = countLeft(adding.keySet()); left > 0; left = countLeft(adding.keySet())) {
            if (clock.millis() >= reportMs) {
                err.println(progress.describe(
                        left, Futures.await(admin.logs().directories()).found(), clock.millis()));
                // A move of hours needs fewer lines.
                reportMs = clock.millis() + Math.max(REPORT_MS, (clock.millis() - startMs) / 10);
            }
            pause.sleep(POLL);
        }
    }

    /** The partitions that are not on their targets. The broker that answers may hear of the last move a moment late. */
    private List<TopicPartition> stayed(List<Move> moves) {
        Map<TopicPartition, Set<Integer>> targets = new HashMap<>();
        moves.forEach(move -> targets.put(move.partition(), Set.copyOf(move.to())));
        for (int asked = 1; ; asked++) {
            List<TopicPartition> stayed = new ArrayList<>();
            for (TopicDescription topic : Futures.await(admin.topics())) {
                for (PartitionDescription each : topic.partitions()) {
                    TopicPartition partition = new TopicPartition(topic.name(), each.partition());
                    Set<Integer> target = targets.get(partition);
                    if (target != null && !target.equals(Set.copyOf(each.replicas()))) {
                        stayed.add(partition);
                    }
                }
            }
            if (stayed.isEmpty() || asked == MAX_ASKS) {
                return stayed;
            }
            pause.sleep(POLL);
        }
    }

    /** Tries again when the controller or a broker has just died: a move may take hours. */
    private int countLeft(Set<TopicPartition> partitions) {
        for (int failures = 1; ; failures++) {
            try {
                Set<TopicPartition> left = new HashSet<>(
                        Futures.await(admin.partitions().reassignments()).keySet());
                left.retainAll(partitions);
                return left.size();
            } catch (ApiException | UnreachableException e) {
                if (failures == MAX_FAILURES) {
                    throw e;
                }
                err.println("moldau: " + e.getMessage() + "; trying again");
                pause.sleep(Duration.ofMillis(REPORT_MS));
            }
        }
    }

    /**
     * Lets the preferred leaders take over, which some controllers do only after minutes.
     *
     * @return the number of preferred leaders that were not elected
     */
    private int elect(List<Move> moves) {
        if (moves.isEmpty()) {
            return 0;
        }
        Map<TopicPartition, ApiException> refused = new TreeMap<>(Futures.await(admin.partitions()
                .elect(moves.stream().map(Move::partition).distinct().toList(), false)));
        refused.values().removeIf(reason -> NOTHING_TO_ELECT.contains(reason.error()));
        refused.forEach((partition, reason) ->
                err.println("moldau: " + partition + " keeps its leader: " + reason.getMessage()));
        return refused.size();
    }
}
