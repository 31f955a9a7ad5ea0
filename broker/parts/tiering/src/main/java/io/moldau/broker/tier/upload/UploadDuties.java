package io.moldau.broker.tier.upload;

import io.moldau.broker.tier.Duty;
import io.moldau.broker.tier.TieredReplica;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Creates the duties of this package for the replicas of one broker. Any thread. */
public record UploadDuties(
        UploadTurns turns, UploadMeter meter, Function<TieredReplica, CompletableFuture<Boolean>> describeTopic) {
    /** The duties of one replica, in their order. On its loop. */
    public List<Duty> of(TieredReplica replica) {
        var proof = new CopyProof(replica);
        var check = new ObjectCheck(replica, proof, turns.sweeps);
        replica.checkWith(check);
        var orphans = new Orphans(replica, turns.sweeps, check::request);
        return List.of(
                new Claim(replica, orphans),
                new Uploads(replica, turns.uploads, orphans, meter, () -> describeTopic.apply(replica)),
                new RemoteRetention(replica, orphans, meter),
                new LocalRetention(replica, proof),
                orphans,
                check);
    }
}
