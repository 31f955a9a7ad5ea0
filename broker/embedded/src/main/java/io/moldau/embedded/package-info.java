/**
 * Brokers for tests, in the JVM of the test: {@link io.moldau.embedded.EmbeddedCluster} and its annotation for JUnit 5
 * and Spring, {@link io.moldau.embedded.EmbeddedMoldau}. This package needs only the JDK.
 */
@NullMarked
package io.moldau.embedded;

import org.jspecify.annotations.NullMarked;
