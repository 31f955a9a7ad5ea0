/**
 * What a share group knows of one partition, and the port through which the partition's leader keeps it with the
 * group's coordinator. This package knows no other package of the broker.
 */
@NullMarked
package io.moldau.broker.share.state;

import org.jspecify.annotations.NullMarked;
