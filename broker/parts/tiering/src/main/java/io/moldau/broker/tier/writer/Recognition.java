package io.moldau.broker.tier.writer;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.broker.tier.bucket.BucketUse;
import io.moldau.broker.tier.restore.RemoteTopics;
import java.util.concurrent.CompletableFuture;

/** Tells the cluster's bucket from a mistyped or unmounted one, if it has no token. On the controller loop. */
record Recognition(Bucket bucket, BucketUse use) {

    /** Whether the cluster has uploaded topics, and the bucket has none of them. */
    CompletableFuture<Boolean> isUnknown() {
        return use.topicIds()
                .thenCompose(ids -> ids.isEmpty()
                        ? completedFuture(false)
                        : new RemoteTopics(bucket)
                                .directories()
                                .thenApply(names -> names.stream()
                                        .noneMatch(name -> ids.stream().anyMatch(name::endsWith))));
    }
}
