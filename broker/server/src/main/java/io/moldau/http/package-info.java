/**
 * The optional HTTP port of a broker: health checks, metrics for Prometheus, the cluster as JSON, and a web console
 * that is built on that. {@link io.moldau.http.HttpPort} has a network loop of its own, so that a scrape never delays a
 * produce request, and bounds what connections may use; each {@link io.moldau.http.Resource} answers one kind of path.
 * {@link io.moldau.http.Gate} finds out who the visitor is, as whom the resource then reaches the cluster.
 */
@NullMarked
package io.moldau.http;

import org.jspecify.annotations.NullMarked;
