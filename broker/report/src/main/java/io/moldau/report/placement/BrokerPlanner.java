package io.moldau.report.placement;

import io.moldau.admin.Admin;
import io.moldau.admin.PartitionAdmin.Reassignment;
import java.util.List;

/** Plans moves for one broker. */
public interface BrokerPlanner {

    /**
     * What is left to do.
     *
     * @param moving the moves that have begun already
     */
    record Work(Plan plan, List<Plan.Move> moving) {

        /** Whether there is nothing to begin, and nothing to wait for. */
        public boolean isEmpty() {
            return plan.isEmpty() && moving.isEmpty();
        }
    }

    /** Whether a partition that is moving already belongs to the work. */
    boolean isAffected(Reassignment moving);

    /** Changes the layout, or throws a {@link io.moldau.report.RefusalException} if the cluster does not allow it. */
    void change(Layout layout);

    /** Throws if the client does not see enough of the cluster for this plan. */
    default void requireVisible(Admin admin, Layout layout) {}

    /** The message for empty work. */
    String nothingToDo();

    /** Throws a {@link io.moldau.report.RefusalException} if {@link #done} is not true although the moves have ended. */
    default void requireDone(Admin admin) {}

    /** The message at the end. */
    String done();

    /** Plans from the cluster as it is, and changes nothing. */
    default Work plan(Admin admin) {
        Layout layout = Layout.of(admin);
        List<Plan.Move> moving = layout.ongoingMoves((partition, each) -> isAffected(each));
        requireVisible(admin, layout);
        change(layout);
        return new Work(layout.plan(), moving);
    }
}
