/**
 * Changes to a cluster, each defined once for its command, the HTTP API and the console. Whatever talks to the cluster
 * here waits for the answer, so it must not run on an event loop.
 */
@NullMarked
package io.moldau.report.action;

import org.jspecify.annotations.NullMarked;
