/**
 * Finds the records of the coordinators that a release of Kafka cannot load, and takes them out of the logs of a stopped
 * broker.
 */
@NullMarked
package io.moldau.broker.maintenance.downgrade;

import org.jspecify.annotations.NullMarked;
