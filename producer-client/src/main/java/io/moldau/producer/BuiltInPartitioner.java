package io.moldau.producer;

import java.nio.ByteBuffer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the partitions of one topic's records; owned by the producer's loop. A key always maps to the same partition,
 * as long as the number of partitions does not change. Records without a key go to one partition until it has received
 * about one batch of bytes, then to another at random (KIP-480, KIP-794): batches are fuller, and every partition gets
 * the same share of bytes.
 */
final class BuiltInPartitioner {
    private static final int NONE = -1;

    private final RandomGenerator random;
    private final int stickyBytes;
    private final boolean ignoreKeys;
    private int sticky = NONE;
    private long bytesSinceChange;

    BuiltInPartitioner(RandomGenerator random, int stickyBytes, boolean ignoreKeys) {
        this.random = random;
        this.stickyBytes = stickyBytes;
        this.ignoreKeys = ignoreKeys;
    }

    /**
     * @param partitions the number of partitions of the topic, at least 1
     * @param available those with a leader, preferred for records without a key, which then need not wait
     */
    int choose(@Nullable ByteBuffer key, int recordBytes, int partitions, Supplier<int[]> available) {
        if (key != null && !ignoreKeys) {
            return (Murmur2.hash(key) & Integer.MAX_VALUE) % partitions;
        }
        if (sticky == NONE || sticky >= partitions || bytesSinceChange >= stickyBytes) {
            sticky = another(partitions, available.get());
            bytesSinceChange = 0;
        }
        bytesSinceChange += recordBytes;
        return sticky;
    }

    private int another(int partitions, int[] available) {
        if (available.length == 0) {
            return random.nextInt(partitions);
        }
        int index = random.nextInt(available.length);
        return available[index] == sticky ? available[(index + 1) % available.length] : available[index];
    }
}
