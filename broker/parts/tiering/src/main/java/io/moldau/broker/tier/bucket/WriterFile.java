package io.moldau.broker.tier.bucket;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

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
 * @param vouched the sequence of the last token of a broker that was known to be no copy
 * @param sites where such brokers have last run, in the order of their ids
 */
public record WriterFile(
        int version,
        long sequence,
        String token,
        String holder,
        String rival,
        int era,
        boolean disksWin,
        int takeOvers,
        @Added("0") long vouched,
        @Added("[]") List<Site> sites) {
    public static final int VERSION = 1;

    /** Below it each cluster id has its file. */
    public static final String DIRECTORY = "writers/";

    private static final int ATTEMPTS = 5;

    public static String keyOf(String clusterId) {
        return DIRECTORY + clusterId + ".json";
    }

    public WriterFile contestedBy(String broker) {
        return new WriterFile(version, sequence, token, holder, broker, era, disksWin, takeOvers, vouched, sites);
    }

    /** As a broker writes it that is known to be no copy. */
    public WriterFile vouchedAt(Site site) {
        List<Site> all = Stream.concat(sites.stream().filter(each -> each.broker() != site.broker()), Stream.of(site))
                .sorted(Comparator.comparingInt(Site::broker))
                .toList();
        return new WriterFile(version, sequence, token, holder, rival, era, disksWin, takeOvers, sequence, all);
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
                    file.takeOvers + 1,
                    file.vouched,
                    file.sites));
            return bucket.call(store -> store.putIf(key, next, found.version()))
                    .thenCompose(version -> version == null
                            ? noteTakeOver(bucket, key, attempts - 1)
                            : CompletableFuture.completedFuture(true));
        });
    }
}
