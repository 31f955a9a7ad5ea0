/** The file in which a member of the quorum keeps its vote, its Raft log and its last snapshot. */
@NullMarked
package io.moldau.broker.control.quorum;

import org.jspecify.annotations.NullMarked;
