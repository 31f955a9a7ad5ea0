package io.moldau.report.action;

import io.moldau.admin.Admin;

/**
 * A change to a cluster with its arguments. Both methods throw a {@link io.moldau.report.RefusalException} or a {@link
 * io.moldau.report.NotFoundException} if the change makes no sense, and whatever {@link Admin} fails with.
 */
public interface Action {

    /** What {@link #run} would do now. Changes nothing. */
    Outcome preview(Admin admin);

    /** Makes the change. */
    Outcome run(Admin admin);

    /** The command that does what {@link #run} does, for a POSIX shell. */
    String command();

    /** Whether {@link #run} leaves {@link Outcome#rest work}, for which its client must stay open. */
    default boolean isLasting() {
        return false;
    }
}
