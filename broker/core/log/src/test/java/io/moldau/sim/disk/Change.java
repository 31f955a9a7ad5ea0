package io.moldau.sim.disk;

/** A change of a file that is not forced to the disk yet. */
sealed interface Change {

    void apply(Content content);

    /** A write at a position; a crash keeps any subset of the writes through a mapping. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Write(int at, byte[] bytes, boolean mapped) implements Change {
        @Override
        public void apply(Content content) {
            content.write(at, bytes, bytes.length);
        }

        /** Writes only the first {@code count} bytes. */
        void tear(Content content, int count) {
            content.write(at, bytes, count);
        }

        int end() {
            return at + bytes.length;
        }
    }

    /** The file was truncated or extended. */
    record Resize(int size) implements Change {
        @Override
        public void apply(Content content) {
            content.resize(size);
        }
    }
}
