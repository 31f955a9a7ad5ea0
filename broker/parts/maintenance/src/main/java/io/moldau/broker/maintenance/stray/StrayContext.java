package io.moldau.broker.maintenance.stray;

import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.store.LogStore;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.partition.Replicas;
import io.moldau.broker.tier.TierShard;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * What the classes of this package need of their broker.
 *
 * @param tiers empty without a bucket
 * @param configs the configuration in force for a topic
 * @param loop the loop of the store and of the metadata
 */
public record StrayContext(
        int brokerId,
        LogStore store,
        Replicas replicas,
        Partitions partitions,
        Supplier<List<TierShard>> tiers,
        Supplier<MetadataImage> metadata,
        Function<String, TopicConfig> configs,
        Background background,
        Loop loop,
        Clock clock,
        RandomGenerator random) {

    /** Runs work that blocks; completes on the loop. A failure of the disk becomes an {@link ApiException}. */
    <T> CompletableFuture<T> inBackground(Callable<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        background.run(work, loop, (value, error) -> {
            if (error instanceof IOException) {
                result.completeExceptionally(new ApiException(ErrorCode.KAFKA_STORAGE_ERROR, error.toString()));
            } else if (error != null) {
                result.completeExceptionally(error);
            } else {
                result.complete(value);
            }
        });
        return result;
    }

    /** The disk of the online log directory with this name. */
    Disk disk(String logDir) {
        return store.directories().stream()
                .filter(dir -> dir.isOnline() && dir.name().equals(logDir))
                .findFirst()
                .orElseThrow(() ->
                        new ApiException(ErrorCode.LOG_DIR_NOT_FOUND, "no log directory " + logDir + " is online"))
                .disk();
    }
}
