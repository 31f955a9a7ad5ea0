package io.moldau.sim.disk;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.random.RandomGenerator;

/** A file: its present content, its forced content, and the changes between the two. */
final class Inode implements Node {

    private static final int ONE_ZERO_TAIL_IN = 4;

    /** Small, so that a small file has many. */
    private static final int PAGE_BYTES = 64;

    private Content content = new Content();
    private Content durable = new Content();
    private final List<Change> unforced = new ArrayList<>();
    private long modifiedMs;

    /** The pages that are not in the page cache. */
    private final BitSet evicted = new BitSet(0);

    Content content() {
        return content;
    }

    void evict() {
        evicted.set(0, (content.allocated() + PAGE_BYTES - 1) / PAGE_BYTES);
    }

    /** Brings a range into the page cache; returns whether a part of it had to come from the disk. */
    boolean load(long position, int bytes) {
        if (bytes == 0 || evicted.isEmpty()) {
            return false;
        }
        int first = (int) (position / PAGE_BYTES);
        int end = (int) ((position + bytes - 1) / PAGE_BYTES) + 1;
        boolean missed = !evicted.get(first, end).isEmpty();
        evicted.clear(first, end);
        return missed;
    }

    long modifiedMs() {
        return modifiedMs;
    }

    void modifyAt(long timeMs) {
        modifiedMs = timeMs;
    }

    void change(Change change, long nowMs) {
        change.apply(content);
        unforced.add(change);
        modifiedMs = nowMs;
    }

    @Override
    public void force() {
        unforced.forEach(change -> change.apply(durable));
        unforced.clear();
    }

    @Override
    public Inode copy() {
        Inode copy = new Inode();
        copy.content = content.copy();
        copy.durable = content.copy();
        copy.modifiedMs = modifiedMs;
        return copy;
    }

    /** Flips a bit; neither the writer nor the kernel notices. */
    void rot(int at, int bit) {
        force();
        content.flip(at, bit);
        durable.flip(at, bit);
    }

    @Override
    public void loseAllButAppends() {
        if (!unforced.stream()
                .allMatch(change ->
                        change instanceof Change.Write write && !write.mapped() && write.at() >= durable.size())) {
            unforced.clear();
        }
    }

    @Override
    public void crash(RandomGenerator chance) {
        int kept = chance.nextInt(unforced.size() + 1);
        for (int i = 0; i < unforced.size(); i++) {
            Change change = unforced.get(i);
            if (change instanceof Change.Write write && write.mapped()) {
                if (chance.nextBoolean()) {
                    write.apply(durable);
                }
            } else if (i < kept) {
                change.apply(durable);
            }
        }
        if (kept < unforced.size() && unforced.get(kept) instanceof Change.Write torn && !torn.mapped()) {
            torn.tear(durable, chance.nextInt(torn.bytes().length + 1));
            if (chance.nextInt(ONE_ZERO_TAIL_IN) == 0) {
                durable.resize(Math.max(durable.size(), torn.end()));
            }
        }
        unforced.clear();
        content = durable.copy();
    }
}
