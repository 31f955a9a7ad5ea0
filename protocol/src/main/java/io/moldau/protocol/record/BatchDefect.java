package io.moldau.protocol.record;

import io.moldau.protocol.api.ErrorCode;

/** The reasons why a record batch is invalid. Each has one error code. */
public enum BatchDefect {
    /** The request contains no batch. */
    EMPTY(ErrorCode.INVALID_RECORD),
    /** The length field is below the header's, or the bytes end before the batch does. */
    BAD_LENGTH(ErrorCode.CORRUPT_MESSAGE),
    /** The batch is larger than the topic allows ({@code max.message.bytes}). */
    TOO_LARGE(ErrorCode.MESSAGE_TOO_LARGE),
    /** The magic byte names no format that is allowed here. */
    UNSUPPORTED_MAGIC(ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT),
    /** The checksum does not match the bytes. */
    BAD_CRC(ErrorCode.CORRUPT_MESSAGE),
    /** A produced batch must start at offset 0: the broker assigns the offsets. */
    NONZERO_BASE_OFFSET(ErrorCode.INVALID_RECORD),
    /** The record count is not the last offset delta plus one, or is not positive. */
    BAD_COUNT(ErrorCode.INVALID_RECORD),
    /** The compression codec is unknown. */
    UNKNOWN_CODEC(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE),
    /** An LZ4 frame that Kafka's Java clients cannot read, as its blocks refer to each other, for example. */
    UNREADABLE_LZ4_FRAME(ErrorCode.INVALID_RECORD),
    /** Only brokers write control batches. */
    CONTROL_FROM_CLIENT(ErrorCode.INVALID_RECORD),
    /** Producer id, epoch and sequence contradict each other. */
    BAD_PRODUCER_STATE(ErrorCode.INVALID_RECORD),
    /** A timestamp is outside the topic's limits. */
    BAD_TIMESTAMP(ErrorCode.INVALID_TIMESTAMP),
    /** The request contains more than one batch for one partition. */
    MORE_THAN_ONE_BATCH(ErrorCode.INVALID_RECORD),
    /** A record's lengths or varints do not add up, or its offset is not the next one. */
    BAD_RECORD(ErrorCode.INVALID_RECORD),
    /** A record of a compacted topic has no key. */
    MISSING_KEY(ErrorCode.INVALID_RECORD),
    /** The compressed records cannot be decompressed. */
    BAD_COMPRESSION(ErrorCode.CORRUPT_MESSAGE),
    /** The records decompress to more than the reader's limit. */
    DECOMPRESSED_TOO_LARGE(ErrorCode.INVALID_RECORD);

    private final ErrorCode errorCode;

    BatchDefect(ErrorCode errorCode) {
        this.errorCode = errorCode;
    }

    /** The error code in the response to the sender. */
    public ErrorCode errorCode() {
        return errorCode;
    }
}
