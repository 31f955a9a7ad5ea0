package io.moldau.broker.api.fetch;

import io.moldau.broker.log.segment.ColdRead;
import io.moldau.broker.partition.ReadResult;
import io.moldau.broker.partition.Reader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The reads that one round of a fetch has put off because they may wait for the disk. Immutable. */
final class ColdReads {

    private record Entry(int shard, long turn, int maxBytes, ColdRead read) {}

    private final List<Entry> entries;

    private ColdReads(List<Entry> entries) {
        this.entries = entries;
    }

    /**
     * The cold reads among the results, or null if there is none.
     *
     * @param shards in the order of the next round
     */
    static @Nullable ColdReads of(Map<FetchTarget, ReadResult> results, List<ShardFetch> shards) {
        List<Entry> entries = null;
        for (Map.Entry<FetchTarget, ReadResult> each : results.entrySet()) {
            ColdRead read = each.getValue().slice().coldRead();
            if (read != null) {
                FetchTarget target = each.getKey();
                entries = entries == null ? new ArrayList<>() : entries;
                entries.add(new Entry(shards.indexOf(target.shardFetch()), target.turn(), target.maxBytes(), read));
            }
        }
        if (entries == null) {
            return null;
        }
        entries.sort(Comparator.comparingInt(Entry::shard).thenComparingLong(Entry::turn));
        return new ColdReads(entries);
    }

    /**
     * Loads as much as the next round is going to read, in its order. Blocks; on any thread but a loop.
     *
     * @return the bytes of the records
     */
    int load(Reader reader, FetchLimits limits) {
        boolean withAborted = reader instanceof Reader.Consumer consumer && consumer.readCommitted();
        int bytes = 0;
        for (Entry entry : entries) {
            int room = limits.roomFor(entry.maxBytes(), bytes);
            if (room > 0 || bytes == 0) {
                bytes += entry.read().load(room, bytes == 0, withAborted);
            }
        }
        return bytes;
    }
}
