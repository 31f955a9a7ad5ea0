/** Writes the topic from which Cruise Control learns the load, in place of its reporter, which needs Kafka's core. */
@NullMarked
package io.moldau.server.cruise;

import org.jspecify.annotations.NullMarked;
