/** Kafka's plug-ins on Kafka and on Moldau: those of other projects, and the tests' own in {@code com.example.plugins}. */
@NullMarked
package io.moldau.plugin;

import org.jspecify.annotations.NullMarked;
