/**
 * Turns clients' bytes into requests. A {@link io.moldau.broker.network.SocketServer} binds the listeners and enforces
 * the limits: connections in total and per address, frame size, the memory of all requests, unanswered requests per
 * connection, idle time. Each connection passes its requests on in order, pipelining those that write, and sends the
 * responses in the same order. The meaning of a request is unknown here: a {@link
 * io.moldau.broker.network.RequestHandler} handles it.
 */
@NullMarked
package io.moldau.broker.network;

import org.jspecify.annotations.NullMarked;
