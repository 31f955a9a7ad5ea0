/**
 * Handles the requests of group members and of tools that manage groups. Each request runs on the loop of the partition
 * that stores the group, at the coordinator there.
 */
@NullMarked
package io.moldau.broker.api.group;

import org.jspecify.annotations.NullMarked;
