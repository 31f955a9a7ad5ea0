package io.moldau.controller.active;

import java.util.OptionalInt;

/**
 * A controller epoch that this broker won or renewed.
 *
 * @param epochVersion the version of the node with the controller epoch, which each write of this controller checks
 * @param deposed another broker that was the controller, if it was replaced because it refuses connections or
 *     hangs: its session may still be alive
 * @param succeedsOwnProcess whether an earlier process of this broker was the controller
 */
record ElectedEpoch(int epoch, int epochVersion, OptionalInt deposed, boolean succeedsOwnProcess) {

    /** An epoch that replaces no failed controller. */
    ElectedEpoch(int epoch, int epochVersion) {
        this(epoch, epochVersion, OptionalInt.empty(), false);
    }
}
