package io.moldau.cli.perf;

import io.moldau.cli.common.Failure;
import io.moldau.cli.common.UnitConverters;
import java.nio.ByteBuffer;
import picocli.CommandLine.Option;

/** The records that a measurement writes. */
final class LoadOptions {

    private static final int MIN_BYTES = 2 * Long.BYTES;

    @Option(
            names = {"-n", "--records"},
            paramLabel = "<n>",
            description = "How many records to write (default: 100000)")
    private long records = 100_000;

    @Option(
            names = {"-s", "--size"},
            paramLabel = "<bytes>",
            converter = UnitConverters.Bytes.class,
            description = "Size of each value, such as 100 or 4K (default: 1000)")
    private long size = 1_000;

    @Option(
            names = {"-r", "--rate"},
            paramLabel = "<n>",
            description = "Records per second; latency then counts from the time at which a record was due")
    private double rate;

    long records() {
        if (records < 1 || rate < 0 || size < MIN_BYTES || size > Load.MAX_BYTES) {
            throw new Failure("--records must be at least 1, --size from " + MIN_BYTES + " to " + Load.MAX_BYTES
                    + ", and --rate positive");
        }
        return records;
    }

    int size() {
        return (int) Math.min(size, Load.MAX_BYTES);
    }

    /** Records per second; {@code otherwise} unless the user chose a rate. */
    double rate(double otherwise) {
        return rate == 0 ? otherwise : rate;
    }

    /** A value of this size that begins with two numbers. */
    byte[] marked(long run, long time) {
        return ByteBuffer.allocate(size()).putLong(run).putLong(time).array();
    }
}
