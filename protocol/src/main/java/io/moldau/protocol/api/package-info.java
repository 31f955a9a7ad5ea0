/**
 * Types that all requests share: the APIs with their versions, the error codes, the headers of requests and responses,
 * and the identifiers.
 *
 * <p>API of the client libraries: {@code ApiException}, {@code ConsumerGroupMetadata}, {@code ErrorCode}, {@code TopicPartition}.
 * The other classes are internal and may change.
 */
@NullMarked
package io.moldau.protocol.api;

import org.jspecify.annotations.NullMarked;
