/** Runs the long tests for {@code .ci/long}: several classes at a time, within a deadline. */
package io.moldau.chaos.suite;
