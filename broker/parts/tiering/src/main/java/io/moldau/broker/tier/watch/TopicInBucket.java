package io.moldau.broker.tier.watch;

import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.protocol.api.TopicPartition;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Looks for the records of a topic in the bucket, with one request for each partition. Any thread. */
public record TopicInBucket(Bucket bucket, Supplier<MetadataImage> image) {

    /** Whether a manifest of the topic lists records; completes at once, or on the bucket's loop. */
    public CompletableFuture<Boolean> hasRecords(String name) {
        CompletableFuture<Boolean> any = CompletableFuture.completedFuture(false);
        TopicMetadata topic = image.get().topic(name);
        if (topic != null) {
            for (int partition : topic.partitions().keySet()) {
                any = any.thenCombine(
                        bucket.partition(new TopicPartition(name, partition), topic.id())
                                .manifest(),
                        (found, stored) -> found
                                || (stored != null
                                        && stored.manifest().startOffset()
                                                < stored.manifest().endOffset()));
            }
        }
        return any;
    }
}
