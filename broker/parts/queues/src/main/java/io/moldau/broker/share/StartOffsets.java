package io.moldau.broker.share;

import io.moldau.broker.log.TimestampedOffset;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.Reader;
import io.moldau.config.ShareSettings;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;

/** Finds where a group begins in a partition, by {@code share.auto.offset.reset}. Stateless. */
final class StartOffsets {
    private static final long LATEST = -1;

    private StartOffsets() {}

    /** @param done runs on the loop, now or later, with the offset or the error */
    static void find(
            Partition partition, ShareSettings.Start start, SharePorts ports, BiConsumer<Long, ErrorCode> done) {
        if (start.kind() == ShareSettings.Start.Kind.EARLIEST) {
            done.accept(partition.log().logStartOffset(), ErrorCode.NONE);
        } else if (start.kind() == ShareSettings.Start.Kind.LATEST) {
            lookUp(partition, LATEST, done);
        } else {
            long timestamp = Math.max(0, ports.clock().wallMs() - start.durationMs());
            Runnable cold = partition.log().coldSearch(timestamp);
            if (cold == null) {
                lookUp(partition, timestamp, done);
            } else {
                Callable<Boolean> load = () -> {
                    cold.run();
                    return true;
                };
                ports.readThreads().run(load, ports.loop(), (loaded, refused) -> lookUp(partition, timestamp, done));
            }
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the callback takes the failure as well
    private static void lookUp(Partition partition, long timestamp, BiConsumer<Long, ErrorCode> done) {
        long end = partition.highWatermark();
        CompletableFuture<TimestampedOffset> lookup;
        try {
            lookup = partition.reads().lookUpOffset(Reader.CONSUMER, timestamp, -1);
        } catch (ApiException e) {
            done.accept(-1L, e.error());
            return;
        }
        lookup.whenComplete((found, failure) -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (failure == null) {
                // If no record is that young, the group begins with the next one.
                done.accept(found.offset() < 0 ? end : found.offset(), ErrorCode.NONE);
            } else {
                done.accept(-1L, cause instanceof ApiException e ? e.error() : ErrorCode.KAFKA_STORAGE_ERROR);
            }
        });
    }
}
