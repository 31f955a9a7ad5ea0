/**
 * Searches and counts the records of a topic on the disks of its replicas. The broker that a client asks runs the job:
 * {@link io.moldau.broker.maintenance.scan.Scans} splits the partitions into tasks by segment range, and asks replicas for one
 * bounded step of a task at a time. {@link io.moldau.broker.maintenance.scan.ReplicaScanner} answers those requests and keeps no
 * state between them. docs/operate/search.md states the guarantees.
 */
@NullMarked
package io.moldau.broker.maintenance.scan;

import org.jspecify.annotations.NullMarked;
