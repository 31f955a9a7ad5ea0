/** Adapts Kafka's plug-in interfaces to the broker's ports. Only this module knows kafka-clients; it shares a class loader with the user's jars. */
@NullMarked
package io.moldau.plugins;

import org.jspecify.annotations.NullMarked;
