package io.moldau.sim.plant;

import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.sim.World;
import io.moldau.sim.bucket.SimObjectStore;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Bugs of a store or of its client: the plant changes what a request does to the bucket. */
public final class SpoilsTheBucket implements Plant {
    private final Consumer<SimObjectStore> bug;

    private SpoilsTheBucket(Consumer<SimObjectStore> bug) {
        this.bug = bug;
    }

    /** A conditional write replaces any version. */
    public static Plant ignoringConditions() {
        return new SpoilsTheBucket(SimObjectStore::ignoreConditions);
    }

    /** An upload lacks its last byte. */
    public static Plant losingTheEndOfAnUpload() {
        Set<String> cut = new HashSet<>();
        return new SpoilsTheBucket(bucket -> bucket.onChange(key -> {
            if (key.endsWith(".log") && bucket.has(key) && cut.add(key)) {
                bucket.put(key, Arrays.copyOf(bucket.bytes(key), bucket.bytes(key).length - 1));
            }
        }));
    }

    /** Each write of a manifest after the first is confirmed, and has no effect. */
    public static Plant keepingTheFirstManifest() {
        Map<String, byte[]> first = new HashMap<>();
        return new SpoilsTheBucket(bucket -> bucket.onChange(key -> {
            if (key.endsWith(RemotePartition.MANIFEST) && bucket.has(key)) {
                byte[] kept = first.computeIfAbsent(key, bucket::bytes);
                if (!Arrays.equals(kept, bucket.bytes(key))) {
                    bucket.put(key, kept);
                }
            }
        }));
    }

    /** A deletion leaves the producer snapshots. */
    public static Plant keepingSnapshots() {
        return new SpoilsTheBucket(bucket -> bucket.onChange(key -> {
            if (key.endsWith(".snapshot") && !bucket.has(key)) {
                bucket.put(key, new byte[1]);
            }
        }));
    }

    @Override
    public void sow(World world) {
        // The bucket draws numbers when it is created, which has to happen at the same moment as without the plant.
        boolean[] isSown = {false};
        world.afterEachEvent(() -> {
            if (!isSown[0]) {
                isSown[0] = true;
                bug.accept(world.bucket());
            }
        });
    }
}
