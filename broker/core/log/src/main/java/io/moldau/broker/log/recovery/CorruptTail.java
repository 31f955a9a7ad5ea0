package io.moldau.broker.log.recovery;

/**
 * The damaged end of a segment, which has to be cut.
 *
 * @param position where the file has to end
 * @param bytes how many the file loses
 * @param endOffset the offset after the last batch that stays
 * @param reason what is wrong at the position, in words
 * @param tornWrite whether only an unfinished write is lost, which was never acknowledged
 */
public record CorruptTail(String file, int position, int bytes, long endOffset, String reason, boolean tornWrite) {

    @Override
    public String toString() {
        return "cutting %d bytes of %s from position %d (offset %d) on: %s"
                .formatted(bytes, file, position, endOffset, reason);
    }
}
