/** {@code moldau cluster}: the cluster as a whole, its brokers and the health of its partitions. */
@NullMarked
package io.moldau.cli.cluster;

import org.jspecify.annotations.NullMarked;
