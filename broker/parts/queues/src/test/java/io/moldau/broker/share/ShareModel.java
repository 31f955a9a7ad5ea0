package io.moldau.broker.share;

import static io.moldau.broker.partition.PartitionFixture.TOPIC_ID;
import static io.moldau.broker.partition.PartitionFixture.ZERO;
import static io.moldau.broker.share.ShareFixture.KEY;

import io.moldau.broker.coordinator.sharestate.ShareState;
import io.moldau.broker.log.KeyedBatches;
import io.moldau.broker.share.DeadLetters.Letter;
import io.moldau.config.ShareSettings;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.CompressionType;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.sim.runtime.Timeline;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullUnmarked;

/**
 * Members of a share group on two brokers with the same records, and all that may go wrong between them. A broker that
 * was replaced is not told, and serves its members until the store refuses it.
 */
@NullUnmarked
final class ShareModel {
    /** A defect around the share partitions, which the checks have to find. */
    enum Bug {
        NONE,
        CONFIRMS_LOST_WRITES,
        FENCES_NO_LEADER,
        STORES_NO_RANGES,
        STORES_START_TOO_HIGH,
        LOSES_LETTERS,
        ENDS_LOCKS_EARLY,
        IGNORES_LOCK_LIMIT
    }

    private static final int LOCK_MS = 2_000;
    private static final int MAX_BATCH = 40;

    /** What the members know of one offset. */
    private static final class Fact {
        int deliveries;
        boolean mayBeAccepted;
        boolean mayBeRejected;
        boolean accepted;
        boolean rejected;
        boolean hasLetter;
    }

    /** A lock; or, without a member, a back-off. */
    private record Hold(Member member, long untilMs, int deliveryCount) {}

    private final SplittableRandom random;
    private final Bug bug;
    private final Timeline time;
    private final ShareFixture.Store store = new ShareFixture.Store();
    private final List<ShareFixture> brokers = new ArrayList<>();
    private final List<Map<Long, Hold>> holds = List.of(new HashMap<>(), new HashMap<>());
    private final List<Member> members = new ArrayList<>();
    private final Map<Long, Fact> facts = new HashMap<>();
    private final Set<Long> aborted = new HashSet<>();
    private final Map<Long, List<Long>> open = new TreeMap<>();
    private final Map<Long, Integer> sequences = new HashMap<>();
    private final ShareSettings settings;
    private final boolean compacts;
    private final boolean wantsLetters;
    private int leader;
    private int epoch;
    private int joined;
    private boolean storeIsDown;
    private boolean lettersAreDown;
    private boolean healed;

    ShareModel(long seed, Bug bug) {
        this.random = new SplittableRandom(seed);
        this.bug = bug;
        this.time = new Timeline();
        this.compacts = random.nextBoolean();
        this.wantsLetters = random.nextBoolean();
        Object[] keys = {
            "share.record.lock.duration.ms",
            LOCK_MS,
            "share.partition.max.record.locks",
            100,
            "share.delivery.count.limit",
            random.nextInt(2, 7),
            "share.isolation.level",
            random.nextBoolean() ? "read_committed" : "read_uncommitted",
            "moldau.share.redelivery.backoff.ms",
            random.nextInt(3) == 0 ? 100 : 0
        };
        this.settings = ShareFixture.settings(keys);
        keys[1] = bug == Bug.ENDS_LOCKS_EARLY ? LOCK_MS / 2 : keys[1];
        keys[3] = bug == Bug.IGNORES_LOCK_LIMIT ? 1_000 : keys[3];
        store.fate = this::fate;
        store.fences = bug != Bug.FENCES_NO_LEADER;
        for (int i = 0; i < 2; i++) {
            var broker = new ShareFixture(
                    time,
                    i + 1,
                    store,
                    "cleanup.policy",
                    compacts ? "compact,delete" : "delete",
                    "segment.bytes",
                    "2000",
                    "min.cleanable.dirty.ratio",
                    "0");
            broker.settings = ShareFixture.settings(keys);
            broker.deadLetters = wantsLetters ? this::onLetters : null;
            broker.onLocksLost = holds.get(i)::clear;
            broker.tamper = this::tamper;
            brokers.add(broker);
        }
        elect(0);
    }

    private Fact fact(long offset) {
        return facts.computeIfAbsent(offset, unknown -> new Fact());
    }

    private static void check(boolean holds, String rule, long number) {
        if (!holds) {
            throw new AssertionError(rule + ": " + number);
        }
    }

    private ShareFixture.Store.Fate fate() {
        boolean fails = !healed && (storeIsDown || random.nextInt(20) == 0);
        int slowMs = !healed && random.nextInt(20) == 0 ? 2 * LOCK_MS : 10;
        boolean applies = !fails || random.nextBoolean();
        return new ShareFixture.Store.Fate(random.nextInt(slowMs), random.nextInt(slowMs), applies, !fails);
    }

    private ShareState tamper(ShareState written) {
        // Each broker appends the records itself, in its own epoch: by their epochs the two logs would differ.
        var state = new ShareState(written.stateEpoch(), written.startOffset(), written.ranges());
        return switch (bug) {
            case CONFIRMS_LOST_WRITES -> healed || random.nextBoolean() ? state : store.state;
            case STORES_NO_RANGES -> new ShareState(state.stateEpoch(), state.startOffset(), List.of());
            case STORES_START_TOO_HIGH ->
                state.ranges().isEmpty() && !healed ? new ShareState(0, state.startOffset() + 1, List.of()) : state;
            default -> state;
        };
    }

    private boolean onLetters(List<Letter> letters) {
        boolean arrives = healed || (!lettersAreDown && random.nextInt(4) > 0);
        for (Letter letter : letters) {
            for (long offset = letter.firstOffset(); offset <= letter.lastOffset(); offset++) {
                Fact fact = fact(offset);
                check(fact.mayBeRejected || fact.deliveries >= settings.deliveryLimit(), "a needless letter", offset);
                check(!fact.accepted, "a letter for an accepted record", offset);
                fact.hasLetter |= arrives;
            }
        }
        return arrives || bug == Bug.LOSES_LETTERS;
    }

    void run() {
        for (int i = random.nextInt(1, 6); i > 0; i--) {
            members.add(new Member());
        }
        for (int step = 0; step < 200; step++) {
            step();
            time.advance(random.nextInt(8) == 0 ? random.nextInt(LOCK_MS / 2) : random.nextInt(20));
            brokers.forEach(this::checkMemory);
        }
        heal();
        checkEnd();
    }

    private void step() {
        int dice = random.nextInt(100);
        if (dice < 25) {
            produce();
        } else if (dice < 30 && !open.isEmpty()) {
            endTransaction(open.keySet().iterator().next());
        } else if (dice == 30) {
            elect(random.nextInt(2));
        } else if (dice == 31) {
            int crashed = random.nextInt(2);
            brokers.get(crashed).crash();
            holds.get(crashed).clear();
            members.stream().filter(member -> member.at == crashed).forEach(Member::forget);
            elect(crashed == leader ? random.nextInt(2) : leader);
        } else if (dice < 34) {
            storeIsDown = random.nextInt(3) == 0;
            lettersAreDown = random.nextBoolean();
        } else if (dice < 37 && compacts) {
            brokers.get(random.nextInt(2)).compact();
        } else if (dice == 37 && random.nextInt(3) == 0) {
            long offset = random.nextLong(brokers.get(0).log().lastStableOffset() + 1);
            brokers.forEach(broker -> broker.deleteBefore(offset));
        } else if (dice >= 38) {
            int index = random.nextInt(members.size());
            if (dice < 41) {
                members.get(index).leave(random.nextBoolean());
                members.set(index, new Member());
            } else {
                members.get(index).act();
            }
        }
    }

    private void elect(int next) {
        epoch++;
        if (brokers.get(next).broker.find(ZERO).role().leaderEpoch() < epoch - 1
                || (epoch > 1 && random.nextBoolean())) {
            // A broker that misses an epoch cannot know who has led in it.
            epoch++;
            holds.get(next).clear();
        }
        // Until the old one learns of the election, its members and the new one's may hold the same records.
        leader = next;
        brokers.get(next).broker.follow(ZERO, TOPIC_ID, epoch, next + 1, List.of(next + 1), List.of(next + 1));
        brokers.get(next).status();
    }

    private void produce() {
        int size = random.nextInt(4) == 0 ? random.nextInt(1, MAX_BATCH + 1) : random.nextInt(1, 5);
        String[] records = new String[size];
        Arrays.setAll(records, i -> "k" + random.nextInt(60) + "=v");
        long producer = random.nextInt(3) == 0 ? random.nextInt(1, 3) : RecordBatch.NO_PRODUCER_ID;
        long first = brokers.get(0).log().endOffset();
        for (ShareFixture broker : brokers) {
            RecordBatch batch =
                    KeyedBatches.of(CompressionType.NONE, time.clock().wallMs(), records);
            if (producer >= 0) {
                batch.setProducerState(producer, (short) 0, sequences.getOrDefault(producer, 0));
                batch.setTransactional(false);
                batch.renewCrc();
            }
            broker.append(batch);
        }
        if (producer >= 0) {
            sequences.merge(producer, size, Integer::sum);
            LongStream.range(first, first + size).forEach(open.computeIfAbsent(producer, id -> new ArrayList<>())::add);
        }
    }

    private void endTransaction(long producer) {
        boolean commits = random.nextBoolean();
        List<Long> offsets = open.remove(producer);
        aborted.addAll(commits ? List.of() : offsets);
        brokers.forEach(broker -> broker.endTransaction(producer, commits));
    }

    private void checkMemory(ShareFixture broker) {
        ShareStatus status = broker.status();
        if (status != null) {
            int most = settings.maxLocks() + MAX_BATCH;
            int locks =
                    status.locksByMember().values().stream().mapToInt(n -> n).sum();
            check(locks <= most, "too many locks", locks);
            long bound = settings.backoffMs() > 0 ? Window.MAX_RUNS : 4L * most + 2 * status.unwrittenLetters();
            check(status.inFlightRanges() <= bound, "too many ranges", status.inFlightRanges());
        }
    }

    /** From here on members accept all, and never ask again unless they are woken. */
    private void heal() {
        healed = true;
        List.copyOf(open.keySet()).forEach(this::endTransaction);
        members.forEach(member -> member.leave(random.nextBoolean()));
        time.advance(5L * LOCK_MS);
        elect(leader);
        members.replaceAll(gone -> new Member());
        members.forEach(Member::act);
        produce();
        List.copyOf(open.keySet()).forEach(this::endTransaction);
        time.advance(30L * LOCK_MS);
    }

    private void checkEnd() {
        check(store.state.startOffset() == brokers.get(0).log().endOffset(), "stuck", store.state.startOffset());
        Set<Long> kept = brokers.get(0).offsets();
        kept.retainAll(brokers.get(1).offsets());
        kept.removeAll(settings.readCommitted() ? aborted : Set.of());
        for (long offset : kept) {
            Fact fact = fact(offset);
            boolean isOver = fact.deliveries >= settings.deliveryLimit();
            check(fact.mayBeAccepted || fact.mayBeRejected || isOver, "not delivered to its end", offset);
            check(!wantsLetters || fact.mayBeAccepted || fact.hasLetter, "no dead letter", offset);
        }
        facts.forEach((offset, fact) -> check(!wantsLetters || !fact.rejected || fact.hasLetter, "no letter", offset));
        members.forEach(member -> member.leave(true));
        time.advance(100L * LOCK_MS);
        for (ShareFixture broker : brokers) {
            check(broker.status() == null, "an idle share partition stays", brokers.indexOf(broker));
        }
    }

    private final class Member {
        private final String id = "member-" + joined++;
        private final AcquireLimits limits = new AcquireLimits(
                random.nextInt(1, 80), random.nextInt(1, 50), random.nextInt(1, 3_000), true, random.nextBoolean());

        /** What it believes to hold, and whether the offset has a record. */
        private final TreeMap<Long, Boolean> held = new TreeMap<>();

        private int at;
        private Attachment attachment;

        void forget() {
            attachment = null;
            held.clear();
        }

        void leave(boolean closes) {
            if (attachment != null) {
                ShareFixture broker = brokers.get(at);
                broker.loop.call(() -> {
                    attachment.detach();
                    if (closes) {
                        holds.get(at).values().removeIf(hold -> equals(hold.member()));
                        broker.shard.releaseAll(KEY, id, () -> {});
                    }
                });
                forget();
            }
        }

        void act() {
            if (at != leader && random.nextInt(4) == 0) {
                leave(random.nextBoolean());
            }
            if (attachment == null) {
                at = healed || random.nextInt(8) > 0 ? leader : 1 - leader;
                attachment = brokers.get(at).shard.attach(KEY, ZERO, id);
            }
            brokers.get(at).loop.call(() -> {
                if (!held.isEmpty() && random.nextInt(5) > 0) {
                    acknowledge();
                }
                if (healed || random.nextInt(6) > 0) {
                    fetch();
                } else {
                    attachment.stopWaiting();
                }
            });
        }

        private void fetch() {
            Attachment asked = attachment;
            Acquired acquired = asked.acquire(limits);
            Set<Long> records = ShareFixture.offsetsIn(acquired.slice());
            check(!limits.recordLimit() || acquired.count() <= limits.maxRecords(), "too many", acquired.count());
            for (Acquired.Range range : acquired.ranges()) {
                for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
                    receive(offset, range.deliveryCount());
                    check(compacts || records.contains(offset), "acquired without its record", offset);
                    held.put(offset, records.contains(offset));
                }
            }
            Runnable again = () -> {
                if (asked.equals(attachment)) {
                    fetch();
                }
            };
            if (acquired.isEmpty() && acquired.error() == ErrorCode.NONE) {
                asked.await(again);
            } else if (healed) {
                acknowledge();
                brokers.get(at).loop.schedule(1, again);
            }
        }

        private void receive(long offset, int deliveryCount) {
            Fact fact = fact(offset);
            Hold before = holds.get(at).put(offset, new Hold(this, time.nowMs() + LOCK_MS, deliveryCount));
            if (before != null && before.untilMs() > time.nowMs()) {
                check(false, before.member() == null ? "delivered again, or too soon" : "held twice", offset);
            }
            check(at != leader || !(fact.accepted || fact.rejected), "confirmed, and delivered again", offset);
            check(deliveryCount <= Math.min(++fact.deliveries, settings.deliveryLimit()), "a wrong count", offset);
            if (settings.readCommitted()) {
                boolean isOpen = open.values().stream().anyMatch(offsets -> offsets.contains(offset));
                check(!isOpen && !aborted.contains(offset), "not committed", offset);
            }
        }

        private byte verdict() {
            int dice = healed ? 9 : random.nextInt(10);
            return dice < 3
                    ? Acknowledgement.RELEASE
                    : dice == 3 ? Acknowledgement.REJECT : dice == 4 ? Acknowledgement.RENEW : Acknowledgement.ACCEPT;
        }

        private void acknowledge() {
            var said = new TreeMap<Long, Byte>();
            int changes = random.nextBoolean() ? 1_000 : 3;
            byte type = verdict();
            for (Map.Entry<Long, Boolean> record : held.entrySet()) {
                type = random.nextInt(changes) == 0 ? verdict() : type;
                if (healed || random.nextInt(changes * 3) > 0) {
                    said.put(record.getKey(), record.getValue() ? type : Acknowledgement.GAP);
                }
            }
            held.keySet().removeIf(offset -> said.getOrDefault(offset, Acknowledgement.RENEW) != Acknowledgement.RENEW);
            Map<Long, Hold> locks = holds.get(at);
            List<Long> valid = said.keySet().stream()
                    .filter(offset -> locks.get(offset) != null
                            && equals(locks.get(offset).member())
                            && locks.get(offset).untilMs() > time.nowMs())
                    .toList();
            boolean[] refused = new boolean[1];
            brokers.get(at).shard.acknowledge(KEY, ZERO, id, batches(said), (error, message) -> {
                refused[0] = error != ErrorCode.NONE;
                for (long offset : error == ErrorCode.NONE ? valid : List.<Long>of()) {
                    fact(offset).accepted |= said.get(offset) == Acknowledgement.ACCEPT;
                    fact(offset).rejected |= said.get(offset) == Acknowledgement.REJECT;
                }
            });
            if (refused[0]) {
                check(valid.size() < said.size() || said.isEmpty(), "a holder is refused", valid.size());
                held.keySet().removeAll(said.keySet());
                return;
            }
            said.forEach((offset, verdict) -> {
                fact(offset).mayBeAccepted |= verdict == Acknowledgement.ACCEPT;
                fact(offset).mayBeRejected |= verdict == Acknowledgement.REJECT;
            });
            for (long offset : valid) {
                int count = locks.get(offset).deliveryCount();
                long waitMs =
                        said.get(offset) == Acknowledgement.RELEASE ? settings.backoffMs(count) : Integer.MAX_VALUE;
                boolean renews = said.get(offset) == Acknowledgement.RENEW;
                locks.put(offset, new Hold(renews ? this : null, time.nowMs() + (renews ? LOCK_MS : waitMs), count));
            }
        }

        private List<Acknowledgement> batches(NavigableMap<Long, Byte> said) {
            List<Acknowledgement> batches = new ArrayList<>();
            for (Long first = said.ceilingKey(0L); first != null; ) {
                long start = first;
                int size = 1;
                while (said.containsKey(start + size)) {
                    size++;
                }
                boolean uniform =
                        Set.copyOf(said.subMap(start, start + size).values()).size() == 1;
                byte[] types = new byte[uniform ? 1 : size];
                for (int i = 0; i < types.length; i++) {
                    types[i] = said.get(start + i);
                }
                batches.add(new Acknowledgement(start, start + size - 1, types));
                first = said.ceilingKey(start + size);
            }
            return batches;
        }
    }
}
