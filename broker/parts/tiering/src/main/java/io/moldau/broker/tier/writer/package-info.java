/** Notices a copy of this cluster that has the same bucket, and keeps both from changing it. */
@NullMarked
package io.moldau.broker.tier.writer;

import org.jspecify.annotations.NullMarked;
