package io.moldau.bench;

/**
 * What producers write in one run of {@link FastPath}, always with acks=all and without lingering.
 *
 * @param megabytes of values, from all producers together
 * @param megabytesPerSecond 0 for as fast as possible
 */
record Workload(
        int megabytes,
        int recordBytes,
        int batchBytes,
        int producers,
        int partitions,
        int megabytesPerSecond,
        Variant variant) {

    enum Variant {
        PLAIN,
        LZ4,
        /** Values like JSON events, which the codec compresses severalfold. */
        LZ4_TEXT,
        ZSTD_TEXT,
        KEYED,
        FLUSHED
    }

    /** One producer that writes to six partitions as fast as it can. */
    static Workload of(int megabytes, int recordBytes, int batchKib) {
        return new Workload(megabytes, recordBytes, batchKib * 1024, 1, 6, 0, Variant.PLAIN);
    }

    Workload with(Variant other) {
        return new Workload(megabytes, recordBytes, batchBytes, producers, partitions, megabytesPerSecond, other);
    }

    Workload spread(int producerCount, int partitionCount) {
        return new Workload(
                megabytes, recordBytes, batchBytes, producerCount, partitionCount, megabytesPerSecond, variant);
    }

    Workload atRate(int rate) {
        return new Workload(megabytes, recordBytes, batchBytes, producers, partitions, rate, variant);
    }

    int records() {
        return (int) (megabytes * 1_000_000L / recordBytes);
    }

    /** The millisecond of the run in which a record is due. */
    long dueMs(int record) {
        return (long) record * recordBytes / (megabytesPerSecond * 1_000L);
    }
}
