/** The end of a topic's tiering: the records return to the disks, and then the bucket's objects go. */
@NullMarked
package io.moldau.broker.tier.recall;

import org.jspecify.annotations.NullMarked;
