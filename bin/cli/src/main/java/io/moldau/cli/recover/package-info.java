/**
 * The commands that back up, restore and rebuild the metadata of a cluster, or change the disks of a stopped broker.
 * They read files and reach the store;
 * {@link io.moldau.broker.maintenance.recover.TreeCorrection} decides.
 */
@NullMarked
package io.moldau.cli.recover;

import org.jspecify.annotations.NullMarked;
