/**
 * The handlers that read relations: for other brokers, and for the queries of clients.
 */
@NullMarked
package io.moldau.broker.api.query;

import org.jspecify.annotations.NullMarked;
