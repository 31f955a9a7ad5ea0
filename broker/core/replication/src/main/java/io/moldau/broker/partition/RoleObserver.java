package io.moldau.broker.partition;

/** Notified of the roles of the partitions of one loop; on that loop. */
@FunctionalInterface
public interface RoleObserver {

    /** Does nothing. */
    RoleObserver NONE = partition -> {};

    /** The replica has taken the role that {@link Partition#role()} returns; Unassigned also before it is removed.
     * A replica that rests reports nothing until it wakes, and then has new parts without listeners. */
    void onRole(Partition partition);

    /** The replica's log has taken the settings of its topic again; they may have changed. */
    default void onConfig(Partition partition) {}

    /** Whether it has work that a rest of the replica would interrupt. */
    default boolean needs(Partition partition) {
        return false;
    }

    /** Whether it compares the log of an awaited leadership with a bucket. */
    default boolean hasBucket() {
        return false;
    }

    /** This observer, then another. */
    default RoleObserver and(RoleObserver next) {
        RoleObserver first = this;
        return new RoleObserver() {
            @Override
            public void onRole(Partition partition) {
                first.onRole(partition);
                next.onRole(partition);
            }

            @Override
            public void onConfig(Partition partition) {
                first.onConfig(partition);
                next.onConfig(partition);
            }

            @Override
            public boolean needs(Partition partition) {
                return first.needs(partition) || next.needs(partition);
            }

            @Override
            public boolean hasBucket() {
                return first.hasBucket() || next.hasBucket();
            }
        };
    }
}
