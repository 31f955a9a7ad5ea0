package io.moldau.controller.active;

import java.util.OptionalInt;

/**
 * A controller epoch that this broker won or renewed.
 *
 * @param epochVersion the version of the node with the controller epoch, which each write of this controller checks
 * @param deposed the previous controller, if it was replaced because it refuses connections: its session may still be
 *     alive. This broker itself if an earlier process of it was the controller
 */
record ElectedEpoch(int epoch, int epochVersion, OptionalInt deposed) {}
