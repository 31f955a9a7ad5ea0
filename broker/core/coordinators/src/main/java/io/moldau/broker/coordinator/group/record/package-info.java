/**
 * The records of group coordinators: committed offsets, and the generations of groups with members and assignments.
 * They have Kafka's format to the byte, so that a Kafka broker can take over a group. The state that results from them
 * is cheap to build, because a log may have millions of records.
 */
@NullMarked
package io.moldau.broker.coordinator.group.record;

import org.jspecify.annotations.NullMarked;
