package io.moldau.controller.active;

import io.moldau.controller.cluster.BrokerFact;
import java.util.List;
import java.util.OptionalInt;

/**
 * A controller epoch that this broker won or renewed.
 *
 * @param epochVersion the version of the node with the controller epoch after the election
 * @param deposed another broker that was the controller, if it was replaced because it refuses connections or
 *     hangs: its session may still be alive
 * @param succeedsOwnProcess whether an earlier process of this broker was the controller
 * @param facts those that the node had at that version
 */
record ElectedEpoch(
        int epoch, int epochVersion, OptionalInt deposed, boolean succeedsOwnProcess, List<BrokerFact> facts) {

    /** An epoch that replaces no failed controller. */
    ElectedEpoch(int epoch, int epochVersion, List<BrokerFact> facts) {
        this(epoch, epochVersion, OptionalInt.empty(), false, facts);
    }
}
