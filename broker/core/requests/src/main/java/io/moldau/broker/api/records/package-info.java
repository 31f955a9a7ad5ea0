/**
 * The handlers that work on logs, other than Produce and Fetch: they look up offsets, delete records, write transaction
 * markers, and describe producers and log directories. Each does its work on the loops of the partitions.
 */
@NullMarked
package io.moldau.broker.api.records;

import org.jspecify.annotations.NullMarked;
