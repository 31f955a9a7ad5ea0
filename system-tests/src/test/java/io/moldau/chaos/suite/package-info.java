/** Runs the long tests for {@code .ci/long}: each class in a JVM of its own, several at a time, within a deadline. */
package io.moldau.chaos.suite;
