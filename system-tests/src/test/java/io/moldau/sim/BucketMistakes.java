package io.moldau.sim;

import io.moldau.sim.bucket.SimObjectStore;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What people and their tools do to the bucket. Each mistake releases the records whose last copy it removes. */
final class BucketMistakes {

    private final World world;

    /** The cluster's own objects while another bucket is in their place. */
    private @Nullable SimObjectStore own;

    BucketMistakes(World world) {
        this.world = world;
    }

    /** The objects at this moment. */
    Map<String, byte[]> backUp() {
        return objectsOf(world.bucket());
    }

    /** The bucket has these objects, and no others. */
    void restore(Map<String, byte[]> backup) {
        world.timeline().note("BUCKET is restored from a backup");
        world.records().whileRemoving(() -> fill(world.bucket(), backup));
    }

    /** Some objects vanish, as by a lifecycle rule. */
    void remove(Predicate<String> keys) {
        world.timeline().note("BUCKET loses objects");
        world.records()
                .whileRemoving(() -> world.bucket().keys().stream().filter(keys).forEach(world.bucket()::remove));
    }

    /** The URL leads to an empty bucket, as with a typo or without its volume. The own objects still exist. */
    void displace() {
        if (own == null) {
            world.timeline().note("BUCKET is an empty one");
            own = new SimObjectStore(world.timeline());
            world.records().include(own);
            fill(own, backUp());
            fill(world.bucket(), Map.of());
        }
    }

    /** Undoes {@link #displace}; the other bucket keeps what it has got. Does nothing otherwise. */
    void putBack() {
        SimObjectStore back = own;
        if (back != null) {
            own = null;
            world.timeline().note("BUCKET is the right one again");
            Map<String, byte[]> misplaced = backUp();
            fill(world.bucket(), objectsOf(back));
            fill(back, misplaced);
        }
    }

    boolean isDisplaced() {
        return own != null;
    }

    private static Map<String, byte[]> objectsOf(SimObjectStore bucket) {
        Map<String, byte[]> objects = new TreeMap<>();
        bucket.keys().forEach(key -> objects.put(key, bucket.bytes(key)));
        return objects;
    }

    private static void fill(SimObjectStore bucket, Map<String, byte[]> objects) {
        bucket.keys().stream().filter(key -> !objects.containsKey(key)).forEach(bucket::remove);
        objects.forEach((key, bytes) -> {
            if (!bucket.has(key) || !Arrays.equals(bytes, bucket.bytes(key))) {
                bucket.put(key, bytes);
            }
        });
    }
}
