package io.moldau.broker.tier;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.moldau.broker.log.Assert;
import io.moldau.broker.partition.Role;
import io.moldau.broker.tier.bucket.BucketJson;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.ManifestPage;
import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.broker.tier.bucket.RemotePartition;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the manifest for one replica, and remembers its head. On the partition's loop. Only the running step
 * of a {@link Duty} may send a request through it, so no two overlap.
 */
public final class ManifestKeeper {
    static final String UNCOMPARED = "a copy of this cluster may have written it, and no leader has compared it since";

    private static final int NO_CLAIM = -1;

    private final TieredReplica replica;
    private final Set<ManifestPage> missedStrays = new LinkedHashSet<>(0);
    private RemotePartition.@Nullable Stored stored;

    /** The leader epoch in which {@link #stored} was found to agree with the log. */
    private int claimEpoch = NO_CLAIM;

    private @Nullable String rival;

    /** {@link SoleWriter#takeOvers} when the last read began. */
    private int takeOvers;

    private @Nullable CompletableFuture<Manifest> lastWrite;

    /** To a conditional write; it has neither part if the store has refused. */
    private record Answer(
            @Nullable String version, @Nullable Throwable error) {}

    ManifestKeeper(TieredReplica replica) {
        this.replica = replica;
    }

    /** The manifest that was last read or written; null if there was none. */
    public @Nullable Manifest known() {
        return stored == null ? null : stored.manifest();
    }

    /**
     * The manifest that this leader has claimed in its epoch; null without a claim. Its generation is 0 if the bucket has
     * none yet.
     */
    public @Nullable Manifest claimed() {
        if (claimEpoch == NO_CLAIM
                || claimEpoch != leaderEpoch()
                || takeOvers != replica.ports().writer().takeOvers()
                || isUncompared(known())) {
            return null;
        }
        return stored != null
                ? stored.manifest()
                : Manifest.empty(replica.ports().clusterId(), replica.log().logStartOffset());
    }

    /** Notes that the known manifest, or its absence, agrees with the log of the leader in this epoch. */
    public void claim(int epoch) {
        claimEpoch = epoch;
    }

    /** Ends the claim. The next one reads the manifest, and writes a generation that no earlier write can follow. */
    public void release() {
        claimEpoch = NO_CLAIM;
    }

    /** The replica's epoch if it leads; otherwise −1. */
    public int leaderEpoch() {
        return !replica.hasEnded() && replica.partition().role() instanceof Role.Leader leader
                ? leader.leaderEpoch()
                : NO_CLAIM;
    }

    /** Reads the manifest; null if the bucket has none. Another one than the known ends the claim. */
    public CompletableFuture<@Nullable Manifest> read() {
        int takeOversBefore = replica.ports().writer().takeOvers();
        return replica.objects()
                .manifest()
                .thenCompose(found -> replica.rival().thenApply(reason -> {
                    rival = reason.orElse(null);
                    takeOvers = takeOversBefore;
                    if (!Objects.equals(found == null ? null : found.manifest(), known())) {
                        release();
                    }
                    noteMissedStrays(found == null ? null : found.manifest());
                    stored = found;
                    return known();
                }));
    }

    /** Only a later manifest may drop a stray. */
    private void noteMissedStrays(@Nullable Manifest found) {
        Manifest before = known();
        if (before != null
                && before.leaderEpoch() == leaderEpoch()
                && (found == null || found.generation() < before.generation())) {
            before.setAside().forEach(aside -> missedStrays.add(aside.page()));
        }
    }

    /** The pages of the strays that this leader knew when the manifest turned out lost or old. The caller removes them. */
    public Set<ManifestPage> missedStrays() {
        return missedStrays;
    }

    /** Why a copy of this cluster may have written the known manifest; null if none can have. */
    public @Nullable String rival() {
        return rival == null && isUncompared(known()) ? UNCOMPARED : rival;
    }

    /** Why this cluster was not known to be the bucket's only writer at the last read; null if it was. */
    public @Nullable String contest() {
        return rival;
    }

    /** Whether a manifest is from before an operator has ended a contest, so that its leader epochs prove nothing. */
    public boolean isUncompared(@Nullable Manifest manifest) {
        int era = replica.ports().writer().era();
        return manifest != null && era > SoleWriter.FIRST_ERA && manifest.era() != era;
    }

    /** Whether a copy of this cluster may have written a manifest, and an operator has preferred the logs on the disks. */
    public boolean isOverruled(Manifest manifest) {
        SoleWriter writer = replica.ports().writer();
        return writer.disksWin() && manifest.era() > 0 && manifest.era() < writer.era();
    }

    /**
     * Replaces the known manifest, unless it belongs to a later leader or to another cluster. A failure ends the claim;
     * the write may take effect all the same, until another one has.
     *
     * @param changed has the generation of {@link #known()}, or 0 without one
     * @return the stored manifest: {@code changed} in the next generation, with this cluster and this leader's epoch
     */
    public CompletableFuture<Manifest> write(Manifest changed) {
        String obstacle = obstacle();
        return obstacle == null ? replace(changed) : refuse(obstacle);
    }

    /** Why this replica must leave the known manifest alone, or null. */
    public @Nullable String obstacle() {
        Manifest known = known();
        if (known != null && !known.clusterId().equals(replica.ports().clusterId())) {
            return "it belongs to the cluster " + known.clusterId();
        } else if (known != null && known.leaderEpoch() > leaderEpoch()) {
            return "the leader of epoch " + known.leaderEpoch() + " has claimed it";
        }
        return rival;
    }

    private CompletableFuture<Manifest> replace(Manifest changed) {
        int epoch = leaderEpoch();
        if (epoch == NO_CLAIM) {
            return refuse("this replica does not lead");
        } else if (changed.generation()
                != (stored == null ? 0 : stored.manifest().generation())) {
            return refuse("it has changed meanwhile");
        }
        Manifest next = inEra(changed).next(replica.ports().clusterId(), epoch);
        assertMayWrite(next);
        String version = stored == null ? ObjectStore.ABSENT : stored.version();
        int claim = claimEpoch;
        release();
        lastWrite = replica.objects()
                .bucket()
                .call(store -> store.putIf(key(), BucketJson.write(next), version))
                .handle(Answer::new)
                .thenCompose(answer ->
                        answer.version() == null ? settle(next, answer.error()) : remember(next, answer.version()))
                .thenApply(written -> {
                    claimEpoch = claim;
                    if (claimed() != null) {
                        replica.log().tier().setUploadedEnd(written.endOffset());
                    }
                    return written;
                });
        return lastWrite;
    }

    /** Says nothing of offsets and segments: they may come from a damaged manifest. */
    private void assertMayWrite(Manifest next) {
        Object owner = replica.partition();
        Assert.that(lastWrite == null || lastWrite.isDone(), owner, "writes of a manifest do not overlap");
        Manifest known = known();
        if (known != null) {
            Assert.that(next.generation() == known.generation() + 1, owner, "a manifest has the next generation");
            Assert.that(next.clusterId().equals(known.clusterId()), owner, "a leader replaces no foreign manifest");
            Assert.atMost(known.leaderEpoch(), next.leaderEpoch(), owner, "a manifest's leader epoch never falls");
        }
    }

    /** A manifest without an era needs no comparison if it is new, or no second writer has ever been known. */
    private Manifest inEra(Manifest manifest) {
        int era = replica.ports().writer().era();
        return manifest.era() == 0 && (manifest.generation() == 0 || era == SoleWriter.FIRST_ERA)
                ? manifest.withEra(era)
                : manifest;
    }

    private CompletableFuture<Manifest> remember(Manifest written, String version) {
        stored = new RemotePartition.Stored(written, version);
        return completedFuture(written);
    }

    /** The answer may be lost, or refuse a repetition of the very write that has succeeded. */
    private CompletableFuture<Manifest> settle(Manifest sent, @Nullable Throwable error) {
        return read().thenCompose(found -> {
            if (sent.equals(found)) {
                return completedFuture(sent);
            }
            return error == null ? refuse("it has changed meanwhile") : failedFuture(error);
        });
    }

    private CompletableFuture<Manifest> refuse(String reason) {
        release();
        return failedFuture(new IOException(key() + " is not written: " + reason));
    }

    private String key() {
        return replica.objects().key(RemotePartition.MANIFEST);
    }
}
