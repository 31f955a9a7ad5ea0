/** The requests of searches and counts that run on the replicas. */
@NullMarked
package io.moldau.broker.api.scan;

import org.jspecify.annotations.NullMarked;
