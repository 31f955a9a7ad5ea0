/**
 * Rebuilds the metadata of a stopped cluster. {@link io.moldau.broker.maintenance.recover.Inventories} lists what a broker's disks
 * hold. {@link io.moldau.broker.maintenance.recover.TreeCorrection} corrects a tree of nodes by these inventories, and touches
 * neither a disk nor a store; the tree may be empty, stale, a backup, or that of a surviving log of the quorum.
 * {@link io.moldau.broker.maintenance.recover.TreeWrites} turns the result into transactions. No running broker uses this package.
 */
@NullMarked
package io.moldau.broker.maintenance.recover;

import org.jspecify.annotations.NullMarked;
