/**
 * The state of this broker as immutable rows, for metrics, monitoring and queries. The loops make the
 * rows when a reader asks, and all readers within a second share them, so idle partitions cost nothing while nothing is
 * read.
 */
@NullMarked
package io.moldau.broker.snapshot;

import org.jspecify.annotations.NullMarked;
