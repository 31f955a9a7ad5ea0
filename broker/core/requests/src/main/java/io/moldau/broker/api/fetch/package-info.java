/**
 * Fetch: the request that reads. A {@link io.moldau.broker.api.fetch.FetchOperation} carries its byte budget from
 * partition loop to partition loop, waits while there are no new records, and answers with slices of segment files that
 * {@code sendfile} sends. With {@link io.moldau.broker.api.fetch.FetchSession sessions} clients need not name every
 * partition in every request, and the broker need not read those that have not changed.
 */
@NullMarked
package io.moldau.broker.api.fetch;

import org.jspecify.annotations.NullMarked;
