package io.moldau.broker.tier.upload;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.producer.ProducerStates;
import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.log.segment.TransactionIndex;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.LostRecordsException;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.broker.tier.bucket.RemoteSegment;
import java.io.EOFException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Describes segments that no manifest lists from their objects, and writes again what they lack. On the partition's loop;
 * for one {@link Salvage} or {@link Sweep}.
 */
final class UnlistedSegments {
    private final TieredReplica replica;
    private final RemotePartition objects;
    private final Manifest basis;
    private final Map<String, Found> found = new HashMap<>();

    /** By offset, the producers at the ends of the segments that were described last. */
    private final NavigableMap<Long, ByteBuffer> snapshots = new TreeMap<>();

    /**
     * What a download has shown.
     *
     * @param aborted the transactions with an abort marker in the segment, if it has no index of them
     * @param endsOpen whether a transaction continues after it
     */
    private record Found(List<AbortedTransaction> aborted, boolean endsOpen, boolean hasSnapshot) {}

    UnlistedSegments(TieredReplica replica, Manifest basis) {
        this.replica = replica;
        this.objects = replica.objects();
        this.basis = basis;
    }

    /**
     * Downloads a segment's records; the calls come in the order of the offsets. Fails if an object is damaged.
     *
     * @param known the single segments that are listed or described so far
     */
    CompletableFuture<SegmentChain> describe(
            String name, Map<String, ObjectStore.Entry> present, List<SegmentChain> known) {
        ObjectStore.Entry object = requireNonNull(present.get(name));
        String stem = name.substring(0, name.length() - SegmentFiles.LOG.length());
        long base = ObjectNames.baseOffsetOf(name);
        boolean hasIndex = present.containsKey(stem + SegmentFiles.TXN_INDEX);
        return producersAt(base, hasIndex ? List.of() : known)
                .thenCompose(producers -> scan(object, base, producers)
                        .thenCompose(scan -> (hasIndex
                                        ? countAborted(stem + SegmentFiles.TXN_INDEX)
                                        : completedFuture(0))
                                .thenCompose(aborted -> {
                                    RemoteSegment segment = scan.describe(stem, object.modifiedMs(), aborted);
                                    snapshots.put(segment.endOffset(), producers.snapshot());
                                    found.put(
                                            stem,
                                            new Found(
                                                    hasIndex ? List.of() : scan.aborted(),
                                                    producers.describe().stream()
                                                            .anyMatch(each -> each.txnFirstOffset() >= 0),
                                                    present.containsKey(stem + SegmentFiles.SNAPSHOT)));
                                    return withChecksums(segment, scan);
                                })
                                .thenApply(segment -> new SegmentChain(List.of(segment), scan.epochs()))));
    }

    /** They know where the transactions began that a segment aborts. */
    private CompletableFuture<ProducerStates> producersAt(long offset, List<SegmentChain> known) {
        snapshots.headMap(offset).clear();
        ByteBuffer cached = snapshots.get(offset);
        CompletableFuture<Optional<ByteBuffer>> snapshot = cached != null
                ? completedFuture(Optional.of(cached.duplicate()))
                : known.stream()
                        .map(each -> each.segments().get(0))
                        .filter(each -> each.endOffset() == offset && each.aborted() > 0)
                        .findFirst()
                        .map(before -> objects.readIfIntact(before, SegmentFiles.SNAPSHOT)
                                .thenApply(bytes -> bytes.map(ByteBuffer::wrap)))
                        .orElseGet(() -> completedFuture(Optional.empty()));
        return snapshot.thenApply(bytes ->
                SegmentCopy.producersOf(bytes, replica.log().integrity().context()));
    }

    private CompletableFuture<SegmentScan> scan(ObjectStore.Entry object, long base, ProducerStates producers) {
        var disk = new DiskWork(replica);
        return disk.withDownload(object.key(), Math.max(1, object.sizeInBytes()), file -> {
                    var scan = new SegmentScan(
                            file, 0, object.sizeInBytes(), OffsetRange.ALL.from(base), batch -> false, producers);
                    return disk.repeat(scan::step).thenApply(scanned -> scan);
                })
                .exceptionallyCompose(error -> failedFuture(
                        error.getCause() instanceof CorruptSegmentException || error.getCause() instanceof EOFException
                                ? damage(object.key())
                                : error));
    }

    private static LostRecordsException damage(String key) {
        return new LostRecordsException("the manifest is not rebuilt while the damaged " + key
                + " is in the bucket; put it back, or move it away if another object has its offsets");
    }

    private CompletableFuture<Integer> countAborted(String name) {
        return objects.read(objects.key(name)).thenCompose(bytes -> {
            List<AbortedTransaction> all = TransactionIndex.parse(ByteBuffer.wrap(bytes));
            return all == null ? failedFuture(damage(objects.key(name))) : completedFuture(all.size());
        });
    }

    private CompletableFuture<RemoteSegment> withChecksums(RemoteSegment segment, SegmentScan scan) {
        List<byte[]> small = new ArrayList<>(List.of(scan.offsetIndex(), scan.timeIndex()));
        CompletableFuture<?> last = completedFuture(true);
        for (String suffix : segment.smallSuffixes()
                .subList(small.size(), segment.smallSuffixes().size())) {
            last = last.thenCompose(before -> objects.readIfIntact(segment, suffix))
                    .thenAccept(bytes -> {
                        small.add(bytes.orElse(new byte[0]));
                        if (suffix.equals(SegmentFiles.SNAPSHOT) && bytes.isPresent()) {
                            snapshots.put(segment.endOffset(), ByteBuffer.wrap(bytes.get()));
                        }
                    });
        }
        return last.thenApply(read -> segment.withChecksumsOf(small));
    }

    /**
     * The segments of a history, once the bucket has what readers and new replicas need of them. Works backwards, because
     * a later marker aborts earlier records.
     *
     * @param undecided the objects with records that their uploader may still delete; they are copied to another name
     */
    CompletableFuture<List<RemoteSegment>> complete(SegmentChain history, Set<String> undecided) {
        Deque<RemoteSegment> done = new ArrayDeque<>();
        CompletableFuture<?> last = completedFuture(true);
        for (int i = history.segments().size() - 1; i >= 0; i--) {
            RemoteSegment segment = history.segments().get(i);
            Found facts = found.get(segment.name());
            last = last.thenCompose(before -> facts == null
                            ? completedFuture(segment)
                            : withIndex(segment, facts, done.peekFirst(), history)
                                    .thenCompose(indexed -> undecided.contains(segment.name() + SegmentFiles.LOG)
                                                    || (done.isEmpty() && !facts.hasSnapshot())
                                            ? new SegmentCopy(replica, basis).cut(indexed, indexed.endOffset())
                                            : completedFuture(indexed)))
                    .thenAccept(done::addFirst);
        }
        return last.thenApply(all -> List.copyOf(done));
    }

    private CompletableFuture<RemoteSegment> withIndex(
            RemoteSegment segment, Found facts, @Nullable RemoteSegment next, SegmentChain history) {
        if (segment.aborted() > 0) {
            return completedFuture(segment);
        }
        CompletableFuture<List<AbortedTransaction>> later = !facts.endsOpen()
                ? completedFuture(List.of())
                : next != null ? objects.abortedIn(next) : completedFuture(abortedOnDiskAfter(history));
        return later.thenCompose(following -> {
            List<AbortedTransaction> all = new ArrayList<>(facts.aborted());
            following.stream()
                    .filter(each -> each.firstOffset() < segment.endOffset())
                    .forEach(all::add);
            byte[] index = TransactionIndex.format(all);
            return all.isEmpty()
                    ? completedFuture(segment)
                    : objects.bucket()
                            .call(store -> store.put(objects.key(segment, SegmentFiles.TXN_INDEX), index))
                            .thenApply(stored -> segment.withAborted(all.size(), index));
        });
    }

    private List<AbortedTransaction> abortedOnDiskAfter(SegmentChain history) {
        Log log = replica.log();
        long end = history.endOffset();
        return !replica.hasEnded()
                        && log.localStartOffset() <= end
                        && end < log.endOffset()
                        && Lineage.commonEnd(log.epochs().entries(), history.epochs(), end) == end
                ? log.abortedTransactions(new OffsetRange(end, end + 1))
                : List.of();
    }
}
