package io.moldau.broker.tier.upload;

import io.moldau.broker.log.LeaderEpochs;
import io.moldau.broker.log.checkpoint.EpochStart;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.tier.bucket.RemoteSegment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Consecutive segments of the bucket, at least one, with the leader epochs of their records. Immutable. */
record SegmentChain(List<RemoteSegment> segments, List<EpochStart> epochs) {

    long baseOffset() {
        return segments.get(0).baseOffset();
    }

    long endOffset() {
        return segments.get(segments.size() - 1).endOffset();
    }

    private long generation() {
        return ObjectNames.generationOf(segments.get(0).name() + SegmentFiles.LOG);
    }

    private boolean mayPrecede(SegmentChain next) {
        return epochs.isEmpty()
                || next.epochs.isEmpty()
                || epochs.get(epochs.size() - 1).epoch() <= next.epochs.get(0).epoch();
    }

    /**
     * Joins single segments, each history backwards from its newest one. Of equal segments only the newest counts.
     *
     * @param own the epochs of the leader's log, whose segments are preferred
     * @return the most preferred first
     */
    static List<SegmentChain> join(List<SegmentChain> pieces, List<EpochStart> own) {
        List<SegmentChain> preferred = new ArrayList<>(pieces);
        preferred.sort(Comparator.comparing((SegmentChain each) ->
                        Lineage.commonEnd(own, each.epochs, each.endOffset()) == each.endOffset())
                .thenComparingLong(SegmentChain::generation)
                .thenComparingLong(SegmentChain::endOffset)
                .reversed());
        Set<List<Long>> contents = new HashSet<>();
        Set<SegmentChain> left = new LinkedHashSet<>();
        Map<Long, List<SegmentChain>> byEnd = new HashMap<>();
        for (SegmentChain each : preferred) {
            if (contents.add(List.of(
                    each.baseOffset(), each.endOffset(), each.segments.get(0).crc32c()))) {
                left.add(each);
                byEnd.computeIfAbsent(each.endOffset(), end -> new ArrayList<>())
                        .add(each);
            }
        }
        List<SegmentChain> all = new ArrayList<>();
        while (!left.isEmpty()) {
            Deque<SegmentChain> chain = new ArrayDeque<>();
            for (SegmentChain next = left.iterator().next(); next != null; ) {
                left.remove(next);
                chain.addFirst(next);
                next = byEnd.getOrDefault(next.baseOffset(), List.of()).stream()
                        .filter(each -> left.contains(each) && each.mayPrecede(chain.getFirst()))
                        .findFirst()
                        .orElse(null);
            }
            all.add(of(chain));
        }
        return all;
    }

    private static SegmentChain of(Collection<SegmentChain> chain) {
        List<EpochStart> epochs = new ArrayList<>();
        chain.forEach(piece -> piece.epochs.forEach(each -> note(epochs, each.epoch(), each.startOffset())));
        return new SegmentChain(
                chain.stream().flatMap(each -> each.segments.stream()).toList(), epochs);
    }

    /** Adds an epoch to a list if it is later than the last. */
    static void note(List<EpochStart> epochs, int epoch, long offset) {
        if (epoch
                > (epochs.isEmpty()
                        ? LeaderEpochs.NO_EPOCH
                        : epochs.get(epochs.size() - 1).epoch())) {
            epochs.add(new EpochStart(epoch, offset));
        }
    }
}
