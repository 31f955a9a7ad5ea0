package io.moldau.broker.inspect.query;

import io.moldau.protocol.relations.RowCodec;
import java.util.List;

/**
 * The result of a query. Times, and values of other types that relations lack, are text.
 *
 * @param columns distinct names
 * @param rows as {@link RowCodec} encodes them
 * @param isTruncated whether a limit has cut further rows
 */
@SuppressWarnings("ArrayRecordComponent") // the broker passes the bytes on without decoding them
public record QueryResult(List<String> columns, byte[] rows, boolean isTruncated) {}
