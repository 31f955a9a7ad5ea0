package io.moldau.broker.log;

import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.Packer;
import io.moldau.broker.log.disk.Unpacker;
import io.moldau.broker.log.segment.Segment;
import io.moldau.config.TopicConfig;
import io.moldau.config.TopicTiering;
import java.io.IOException;
import java.util.List;

/**
 * A log at rest: all of its {@link LogState} in about a hundred bytes, from which it wakes without reading a file. Its
 * high watermark and last stable offset equal its end. Any thread.
 *
 * <p>The bytes are also stored, for the next start. A change of a {@code pack} method needs a higher {@link #VERSION}.
 */
public final class RestingLog {
    public static final int VERSION = 1;

    final long start;
    final long end;
    final long sizeInBytes;
    final int segments;
    final int producers;
    final int latestEpoch;
    private final long dueMs;
    private final byte[] packed;
    private volatile long fingerprint = LogFingerprint.NONE;
    private volatile boolean isOver;

    /** @param state with closed files */
    RestingLog(LogState state, TopicConfig config, long nowMs) {
        this.start = state.start();
        this.end = state.end();
        this.sizeInBytes = state.segments().sizeInBytes();
        this.dueMs = Math.min(
                state.producers().expireUntilNext(),
                new Retention(config.retention(), state.ordered(), end, nowMs, sizeInBytes)
                        .firstDueMs(state.segments()));
        this.segments = state.segments().size();
        this.producers = state.producers().states().size();
        this.latestEpoch = state.epochs().epochs().latestEpoch();
        this.packed = pack(state);
    }

    /** Whether a topic's logs may rest. Coordinators and the duties of tiered storage keep parts of theirs. */
    public static boolean suits(String topic, TopicConfig config) {
        return !topic.startsWith("__") && !config.settings().isSet(TopicTiering.ENABLE);
    }

    /** Whether the bytes can hold all of a state, and nothing in it needs attention. Reads no file. */
    static boolean canHold(LogState state, TopicConfig config) throws IOException {
        return state.lastStableOffset() == state.end()
                && state.producers().states().firstUnstableOffset(state.end()) == Long.MAX_VALUE
                && state.start()
                        == Math.max(state.ordered(), state.segments().first().baseOffset())
                && state.head().disputedStart() <= state.start()
                && !state.tier().isMarked()
                && state.integrity().quarantine().toAudit() == null
                && state.segments().all().stream()
                        .allMatch(segment -> segment.transactions().isComplete())
                && state.durability().isSettled()
                && (config.flush().maxAgeMs() == Long.MAX_VALUE
                        || state.durability().recoveryPoint() >= state.end())
                && state.compaction().isSettled(config.compaction());
    }

    private static byte[] pack(LogState state) {
        var out = new Packer();

        out.putAll(state.segments().all(), segment -> segment.pack(out));
        state.producers().pack(out);
        out.put(state.ordered());
        out.put(state.durability().recoveryPoint());
        state.integrity().quarantine().pack(out);
        state.epochs().pack(out);
        state.durability().pack(out);
        return out.toBytes();
    }

    static LogState unpack(byte[] packed, LogContext context, TopicConfig config) {
        var in = new Unpacker(packed);

        String directory = context.directory();
        List<Segment> segments = in.nextAll(() ->
                Segment.unpack(in, context.disk(), directory, config.segments().maxIndexBytes()));
        var producers = new ProducerLog(context);
        producers.unpack(in);
        long ordered = in.nextLong();
        long recoveryPoint = in.nextLong();
        var state = new LogState(context, LoadedLog.of(context, segments, producers, ordered, recoveryPoint));
        state.integrity().quarantine().unpack(in);
        state.epochs().unpack(in);
        state.durability().unpack(in);
        return state;
    }

    /** The wall time from which retention or the expiry of producers has work, or {@link Long#MAX_VALUE}. */
    public long dueMs() {
        return dueMs;
    }

    /** The bytes, which the caller must not change. */
    public byte[] packed() {
        return packed;
    }

    /** From now on the files may change. */
    void end() {
        isOver = true;
    }

    /**
     * The {@link LogFingerprint} of the files during this rest; {@link LogFingerprint#NONE} if they differ from what the log
     * knows, or the rest is over. The first call blocks.
     */
    public long fingerprint(Disk disk, String directory) {
        if (fingerprint == LogFingerprint.NONE) {
            var in = new Unpacker(packed);
            List<Segment> known = in.nextAll(() -> Segment.unpack(in, disk, directory, 0));
            fingerprint = LogFingerprint.ofMatching(disk, directory, known, in.nextAll(in::nextLong));
        }
        return isOver ? LogFingerprint.NONE : fingerprint;
    }

    /** Takes the fingerprint that a start has just confirmed. */
    public void noteFingerprint(long ofFiles) {
        fingerprint = ofFiles;
    }
}
