package io.moldau.broker.tier.bucket;

import java.util.concurrent.CompletableFuture;

/**
 * Which of the clusters with one id has last declared itself the writer of a bucket. Immutable.
 *
 * @param version of the format
 * @param sequence of the token; rises with each new one
 * @param token random; the metadata store of its cluster has it before the bucket does
 * @param holder the broker that has written the token, for messages
 * @param rival a broker whose metadata store lacks the token; empty while there is none
 * @param era rises when an operator settles which cluster writes
 * @param disksWin whether that operator has chosen the logs on the disks over what the bucket had beyond them
 * @param takeOvers rises when a cluster with another id takes a topic over
 */
public record WriterFile(
        int version,
        long sequence,
        String token,
        String holder,
        String rival,
        int era,
        boolean disksWin,
        int takeOvers) {
    public static final int VERSION = 1;

    /** Below it each cluster id has its file. */
    public static final String DIRECTORY = "writers/";

    private static final int ATTEMPTS = 5;

    public static String keyOf(String clusterId) {
        return DIRECTORY + clusterId + ".json";
    }

    public WriterFile contestedBy(String broker) {
        return new WriterFile(version, sequence, token, holder, broker, era, disksWin, takeOvers);
    }

    /**
     * Makes the brokers of a cluster look for the topics that they have lost. Without that they notice later, so the
     * future never fails. On the bucket's loop.
     */
    public static CompletableFuture<Boolean> noteTakeOver(Bucket bucket, String formerClusterId) {
        return noteTakeOver(bucket, keyOf(formerClusterId), ATTEMPTS).exceptionally(error -> false);
    }

    private static CompletableFuture<Boolean> noteTakeOver(Bucket bucket, String key, int attempts) {
        return bucket.call(store -> store.get(key)).thenCompose(found -> {
            if (found == null || attempts == 0) {
                return CompletableFuture.completedFuture(false);
            }
            WriterFile file = BucketJson.read(key, found.bytes(), WriterFile.class, VERSION);
            byte[] next = BucketJson.write(new WriterFile(
                    VERSION,
                    file.sequence,
                    file.token,
                    file.holder,
                    file.rival,
                    file.era,
                    file.disksWin,
                    file.takeOvers + 1));
            return bucket.call(store -> store.putIf(key, next, found.version()))
                    .thenCompose(version -> version == null
                            ? noteTakeOver(bucket, key, attempts - 1)
                            : CompletableFuture.completedFuture(true));
        });
    }
}
