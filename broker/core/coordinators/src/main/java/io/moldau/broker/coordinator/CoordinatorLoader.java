package io.moldau.broker.coordinator;

import io.moldau.broker.log.Log;
import io.moldau.config.CoordinatorConfig;
import io.moldau.protocol.runtime.Clock;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the state of one coordinator: the newest checkpoint, then all later records of the log. It does not stop at the
 * high watermark, because a new leader's log is what its followers will replicate. Starts and ends on the partition's
 * loop, and reads off it; used once.
 */
final class CoordinatorLoader<R, S extends CoordinatorState<R>> {

    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorLoader.class);

    /** Decodes records and applies them to the state. */
    private final class Replay implements RecordSink {

        private final S state = kind.emptyState();

        @Override
        public void accept(ByteBuffer key, @Nullable ByteBuffer value) {
            R record = read(key, value);
            if (record != null) {
                state.replay(record);
            }
        }

        @Override
        public void acceptPending(long producerId, ByteBuffer key, @Nullable ByteBuffer value) {
            R record = read(key, value);
            if (record != null) {
                state.replayPending(producerId, record);
            }
        }

        @Override
        public void endTransaction(long producerId, boolean committed) {
            state.endTransaction(producerId, committed);
        }

        private @Nullable R read(ByteBuffer key, @Nullable ByteBuffer value) {
            try {
                return kind.format().read(key, value);
            } catch (RuntimeException e) {
                // One malformed record must not make all other groups of the partition unavailable.
                LOG.error("{}: skips a malformed record", log.partition(), e);
                return null;
            }
        }
    }

    private final CoordinatorKind<R, S, ?> kind;
    private final Log log;
    private final Checkpoints checkpoints;
    private final CoordinatorConfig config;
    private final Clock clock;
    private final long startedMs;

    CoordinatorLoader(
            CoordinatorKind<R, S, ?> kind, Log log, Checkpoints checkpoints, CoordinatorConfig config, Clock clock) {
        this.kind = kind;
        this.log = log;
        this.checkpoints = checkpoints;
        this.config = config;
        this.clock = clock;
        this.startedMs = clock.monotonicMs();
    }

    /**
     * Loads the state, and then runs one of the callbacks once, on the loop.
     *
     * @param onFailure receives the reason if the log cannot be read
     */
    void load(BiConsumer<S, Recovery> onLoaded, Consumer<String> onFailure) {
        if (config.takesCheckpoints()) {
            checkpoints.readNewest(
                    clock.wallMs(), Replay::new, (base, replay) -> replayLog(base, replay, onLoaded, onFailure));
        } else {
            replayLog(null, new Replay(), onLoaded, onFailure);
        }
    }

    private void replayLog(
            @Nullable CheckpointHeader base,
            Replay replay,
            BiConsumer<S, Recovery> onLoaded,
            Consumer<String> onFailure) {
        long from = base == null ? log.logStartOffset() : base.endOffset();
        new LogReplay(log, config.loadBufferBytes(), replay).run(from, log::endOffset, result -> {
            if (result.failure() != null) {
                onFailure.accept(result.failure());
                return;
            }
            onLoaded.accept(
                    replay.state,
                    new Recovery(
                            base == null ? -1 : base.endOffset(),
                            base == null ? 0 : base.records(),
                            result.records(),
                            clock.monotonicMs() - startedMs));
        });
    }
}
