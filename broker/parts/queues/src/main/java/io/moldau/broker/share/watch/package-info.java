/** The metrics and relations of share partitions. */
@NullMarked
package io.moldau.broker.share.watch;

import org.jspecify.annotations.NullMarked;
