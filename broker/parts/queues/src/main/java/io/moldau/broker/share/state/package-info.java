/** Sends the states of share partitions to their groups' coordinators, in batches. */
@NullMarked
package io.moldau.broker.share.state;

import org.jspecify.annotations.NullMarked;
