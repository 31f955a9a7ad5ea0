package io.moldau.sim.bucket;

/**
 * One call of a {@link SimObjectStore}'s view.
 *
 * @param process the name of its sender
 * @param key of its object, of the first one of a deletion, or the prefix of a listing
 */
public record BucketRequest(String process, Kind kind, String key) {
    /** The methods of the port. */
    public enum Kind {
        GET,
        PUT,
        PUT_IF,
        UPLOAD,
        DOWNLOAD,
        LIST,
        DELETE,
        UNFINISHED,
        ABORT;

        /** Whether the request changes the bucket. */
        public boolean writes() {
            return this == PUT || this == PUT_IF || this == UPLOAD || this == DELETE || this == ABORT;
        }
    }

    /** Whether this request is of a kind, and its key contains a text. */
    public boolean is(Kind wanted, String keyPart) {
        return kind == wanted && key.contains(keyPart);
    }

    @Override
    public String toString() {
        return process + " " + kind + " " + key;
    }
}
