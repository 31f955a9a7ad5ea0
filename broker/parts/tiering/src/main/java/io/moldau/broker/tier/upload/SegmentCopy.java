package io.moldau.broker.tier.upload;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.LogIntegrity.Sealed;
import io.moldau.broker.log.Quarantine;
import io.moldau.broker.log.checkpoint.MalformedFileException;
import io.moldau.broker.log.checkpoint.WholeFile;
import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.producer.CorruptSnapshotException;
import io.moldau.broker.log.producer.ProducerStates;
import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.log.segment.TransactionIndex;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.broker.tier.bucket.RemoteSegment;
import io.moldau.protocol.record.RecordBatch;
import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Writes the objects of one remote segment, for the successor of a manifest. Changes no manifest. On the partition's
 * loop; used once.
 */
final class SegmentCopy {

    private final TieredReplica replica;
    private final RemotePartition objects;
    private final LogContext context;
    private final DiskWork disk;
    private final Manifest basis;
    private final int leaderEpoch;

    /** The segment, once its first object is on the way. */
    private @Nullable RemoteSegment sent;

    /**
     * What a remote segment is made of.
     *
     * @param position of the first batch in the file
     * @param offsets the first batch may begin below them
     * @param snapshot of the producers at their end; null if it has to be built
     * @param mayLack whether it is no damage if the offsets after the last batch have no records
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Source(
            long position,
            long endPosition,
            OffsetRange offsets,
            long lastAppendMs,
            List<AbortedTransaction> aborted,
            byte @Nullable [] snapshot,
            Predicate<OffsetRange> mayLack,
            Predicate<RecordBatch> hasWrongEpoch) {}

    SegmentCopy(TieredReplica replica, Manifest basis) {
        this.replica = replica;
        this.objects = replica.objects();
        this.context = replica.log().integrity().context();
        this.disk = new DiskWork(replica);
        this.basis = basis;
        this.leaderEpoch = replica.manifests().leaderEpoch();
    }

    /** The keys of the objects that may exist. */
    List<String> sentKeys() {
        return sent == null ? List.of() : objects.keysOf(sent);
    }

    /**
     * Copies a local segment from a batch on, and asks for an audit if it meets damage.
     *
     * @param offsets up to the segment's end, which is at most the last stable offset
     * @param checksEpochs whether to compare the batches' leader epochs, which no checksum covers, with the log's
     */
    CompletableFuture<RemoteSegment> upload(Sealed local, long position, OffsetRange offsets, boolean checksEpochs) {
        Log log = replica.log();
        Quarantine quarantine = log.integrity().quarantine();
        OffsetRange damaged = quarantine.firstDamaged(offsets.start(), offsets.end());
        if (damaged != null) {
            return failedFuture(new IOException(damaged + " are damaged, and wait for a repair"));
        }
        List<AbortedTransaction> aborted = log.abortedTransactions(offsets);
        long lastAppendMs = local.segment().lastAppendMs();
        Predicate<OffsetRange> mayLack = gap -> log.compaction().mayHaveGaps() || quarantine.isAcceptedGap(gap);
        Predicate<RecordBatch> hasWrongEpoch =
                checksEpochs ? log.epochs().contradiction(log.compaction().mayHaveGaps()) : batch -> false;
        String path = local.segment().logPath();
        return disk.inDirectory(() -> Optional.ofNullable(localSnapshot(offsets.end())))
                .thenCompose(snapshot -> disk.withFile(
                        path,
                        Disk.Access.READ,
                        file -> copy(
                                file,
                                new Source(
                                        position,
                                        local.sizeInBytes(),
                                        offsets,
                                        lastAppendMs,
                                        aborted,
                                        snapshot.orElse(null),
                                        mayLack,
                                        hasWrongEpoch))))
                .whenComplete((segment, error) -> {
                    if (error != null
                            && isDamage(error.getCause())
                            && !replica.hasEnded()
                            && log.integrity().isCurrent(local)) {
                        quarantine.suspect(local.offsets());
                    }
                })
                .exceptionallyCompose(SegmentCopy::asFailure)
                .thenCompose(segment -> log.integrity().isCurrent(local) && !quarantine.isDamaged(offsets)
                        ? completedFuture(segment)
                        : failedFuture(new IOException("the segment of " + offsets + " has changed meanwhile")));
    }

    private boolean isDamage(@Nullable Throwable error) {
        return sent == null
                && (error instanceof CorruptSegmentException
                        || error instanceof FileNotFoundException
                        || error instanceof EOFException);
    }

    /** Damage is no defect of this process. */
    private static CompletableFuture<RemoteSegment> asFailure(Throwable error) {
        return failedFuture(
                error.getCause() instanceof CorruptSegmentException damage
                        ? new IOException(damage.getMessage(), damage)
                        : error);
    }

    /**
     * Writes the objects of a listed segment again, under their names. Leaves out a small one whose checksum differs.
     *
     * @param file has exactly the segment's bytes
     */
    CompletableFuture<Void> putBack(RemoteSegment segment, DiskFile file) {
        List<AbortedTransaction> aborted = replica.log().abortedTransactions(segment.offsets());
        var source = new Source(
                0,
                segment.sizeInBytes(),
                segment.offsets(),
                segment.lastAppendMs(),
                aborted,
                null,
                gap -> true,
                batch -> false);
        return producersAt(segment.baseOffset())
                .thenCompose(producers -> scan(file, source, producers)
                        .thenCombine(
                                disk.inDirectory(() -> Optional.ofNullable(localSnapshot(segment.endOffset()))),
                                (scan, snapshot) -> List.of(
                                        scan.offsetIndex(),
                                        scan.timeIndex(),
                                        snapshot.orElseGet(() -> bytesOf(producers.snapshot())),
                                        TransactionIndex.format(aborted))))
                .thenCompose(small -> putMatching(segment, small, aborted.size()))
                .thenCompose(stored -> objects.bucket()
                        .call(store ->
                                store.upload(objects.key(segment, SegmentFiles.LOG), file, 0, segment.sizeInBytes())));
    }

    private CompletableFuture<Void> putMatching(RemoteSegment segment, List<byte[]> small, int aborted) {
        List<CompletableFuture<Void>> requests = new ArrayList<>();
        for (int i = 0; i < segment.smallSuffixes().size(); i++) {
            String suffix = segment.smallSuffixes().get(i);
            if (segment.matches(suffix, small.get(i))
                    && (!suffix.equals(SegmentFiles.TXN_INDEX) || aborted == segment.aborted())) {
                requests.add(put(segment, suffix, small.get(i)));
            }
        }
        return CompletableFuture.allOf(requests.toArray(CompletableFuture<?>[]::new));
    }

    /** Copies the batches of a remote segment below an offset, by way of a file. */
    CompletableFuture<RemoteSegment> cut(RemoteSegment whole, long endOffset) {

        var offsets = new OffsetRange(whole.baseOffset(), endOffset);
        return abortedOf(whole, endOffset)
                .thenCompose(aborted -> disk.withDownload(
                        objects.key(whole, SegmentFiles.LOG),
                        whole.sizeInBytes(),
                        file -> copy(
                                file,
                                new Source(
                                        0,
                                        whole.sizeInBytes(),
                                        offsets,
                                        whole.lastAppendMs(),
                                        aborted,
                                        null,
                                        gap -> true,
                                        batch -> false))))
                .exceptionallyCompose(SegmentCopy::asFailure);
    }

    /** They stay aborted even if the log has lost their markers. */
    private CompletableFuture<List<AbortedTransaction>> abortedOf(RemoteSegment segment, long endOffset) {
        return objects.abortedIn(segment)
                .thenApply(all -> all.stream()
                        .filter(each -> each.firstOffset() < endOffset)
                        .toList());
    }

    /** Blocks; null if the file is missing or damaged. */
    private byte @Nullable [] localSnapshot(long offset) throws IOException {
        try {
            ByteBuffer content = WholeFile.read(
                    context.disk(), SegmentFiles.path(context.directory(), offset, SegmentFiles.SNAPSHOT));
            new ProducerStates(Integer.MAX_VALUE).restore(content.duplicate());
            return bytesOf(content);
        } catch (FileNotFoundException | MalformedFileException | CorruptSnapshotException e) {
            return null;
        }
    }

    private CompletableFuture<RemoteSegment> copy(DiskFile file, Source source) {
        byte[] snapshot = source.snapshot();
        if (snapshot != null) {
            return scan(file, source, null).thenCompose(scan -> send(file, source, scan, snapshot));
        }
        return producersAt(source.offsets().start())
                .thenCompose(producers -> scan(file, source, producers)
                        .thenCompose(scan -> send(file, source, scan, bytesOf(producers.snapshot()))));
    }

    /** From the remote segment that ends there, or else from the disk. Without either, earlier producers are unknown. */
    private CompletableFuture<ProducerStates> producersAt(long offset) {
        return objects.segmentAt(basis, offset - 1)
                .thenCompose(before -> before != null && before.endOffset() == offset
                        ? objects.readIfIntact(before, SegmentFiles.SNAPSHOT)
                        : completedFuture(Optional.<byte[]>empty()))
                .thenCompose(stored -> stored.isPresent()
                        ? completedFuture(stored)
                        : disk.inDirectory(() -> Optional.ofNullable(localSnapshot(offset))))
                .thenApply(snapshot -> producersOf(snapshot.map(ByteBuffer::wrap), context));
    }

    /** No producer is known if the snapshot is missing or damaged. */
    static ProducerStates producersOf(Optional<ByteBuffer> snapshot, LogContext context) {
        var producers = new ProducerStates(context.services().maxProducers());
        try {
            if (snapshot.isPresent()) {
                producers.restore(snapshot.get());
            }
        } catch (CorruptSnapshotException e) {
            producers.clear();
        }
        return producers;
    }

    private CompletableFuture<SegmentScan> scan(DiskFile file, Source source, @Nullable ProducerStates producers) {
        var scanned = new CompletableFuture<SegmentScan>();
        continueScan(
                new SegmentScan(
                        file,
                        source.position(),
                        source.endPosition(),
                        source.offsets(),
                        source.hasWrongEpoch(),
                        producers),
                scanned);
        return scanned.thenApply(scan -> {
            if (!source.mayLack().test(scan.gapAtEnd())) {
                throw new CorruptSegmentException(
                        String.valueOf(file), source.endPosition(), scan.gapAtEnd() + " are missing");
            }
            return scan;
        });
    }

    private void continueScan(SegmentScan scan, CompletableFuture<SegmentScan> scanned) {
        replica.ports().background().run(scan::step, replica.loop(), (more, error) -> {
            if (error != null) {
                scanned.completeExceptionally(error);
            } else if (replica.manifests().leaderEpoch() != leaderEpoch) {
                scanned.completeExceptionally(new IOException("the leader has changed"));
            } else if (Boolean.TRUE.equals(more)) {
                continueScan(scan, scanned);
            } else {
                scanned.complete(scan);
            }
        });
    }

    /** Completes when all requests have ended, also after a failure: the file is in use until then. */
    private CompletableFuture<RemoteSegment> send(DiskFile file, Source source, SegmentScan scan, byte[] snapshot) {
        List<byte[]> small = new ArrayList<>(List.of(scan.offsetIndex(), scan.timeIndex(), snapshot));
        if (!source.aborted().isEmpty()) {
            small.add(TransactionIndex.format(source.aborted()));
        }
        RemoteSegment segment = scan.describe(
                        ObjectNames.segment(
                                scan.baseOffset(), basis, replica.ports().random()),
                        source.lastAppendMs(),
                        source.aborted().size())
                .withChecksumsOf(small);
        sent = segment;
        String key = objects.key(segment, SegmentFiles.LOG);
        List<CompletableFuture<Void>> requests = new ArrayList<>();

        for (int i = 0; i < small.size(); i++) {
            requests.add(put(segment, segment.smallSuffixes().get(i), small.get(i)));
        }
        // A manifest that is rebuilt must not find the records without their aborted transactions.
        CompletableFuture<?> before = segment.aborted() > 0 ? requests.get(requests.size() - 1) : completedFuture(true);
        requests.add(before.thenCompose(stored ->
                objects.bucket().call(store -> store.upload(key, file, source.position(), segment.sizeInBytes()))));
        return CompletableFuture.allOf(requests.toArray(CompletableFuture<?>[]::new))
                .thenApply(stored -> segment);
    }

    private CompletableFuture<Void> put(RemoteSegment segment, String suffix, byte[] bytes) {
        return objects.bucket().call(store -> store.put(objects.key(segment, suffix), bytes));
    }

    private static byte[] bytesOf(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }
}
