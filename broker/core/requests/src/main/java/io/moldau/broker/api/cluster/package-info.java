/** Requests about the cluster as a whole: its brokers and its features. */
@NullMarked
package io.moldau.broker.api.cluster;

import org.jspecify.annotations.NullMarked;
