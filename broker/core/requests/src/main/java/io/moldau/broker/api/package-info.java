/**
 * The meaning of requests: one stateless handler per API. The {@link io.moldau.broker.api.RequestDispatcher} decodes
 * requests, refuses versions that are not offered, and turns errors into responses. Handlers use partitions, metadata
 * and controller through interfaces that they get when the broker is built; they may complete a response later and from
 * any loop.
 */
@NullMarked
package io.moldau.broker.api;

import org.jspecify.annotations.NullMarked;
