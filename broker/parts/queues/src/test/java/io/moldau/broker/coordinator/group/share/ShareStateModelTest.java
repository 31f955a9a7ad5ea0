package io.moldau.broker.coordinator.group.share;

import static io.moldau.broker.coordinator.group.GroupFixture.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.group.GroupFixture;
import io.moldau.broker.coordinator.group.Replays;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.StoredShareStates;
import io.moldau.broker.coordinator.group.share.ShareOffsets.Reset;
import io.moldau.broker.coordinator.sharestate.RecordState;
import io.moldau.broker.coordinator.sharestate.SharePartitionKey;
import io.moldau.broker.coordinator.sharestate.ShareState;
import io.moldau.broker.coordinator.sharestate.ShareState.Range;
import io.moldau.broker.coordinator.sharestate.ShareStateStore;
import io.moldau.broker.coordinator.sharestate.StateCall;
import io.moldau.broker.coordinator.sharestate.StateReply;
import io.moldau.broker.share.state.BatchingStateStore;
import io.moldau.broker.share.state.StateChannel;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.runtime.TestSeed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;

/**
 * Leaders that replace each other keep two delivery states through the real store and coordinator, while calls and
 * answers are lost, repeated and overtaken, coordinators fail over to compacted logs, and an operator resets and deletes.
 * {@code -Dgroups.seeds=5000} runs more seeds, {@code -Dseed=42} begins with another.
 */
@NullUnmarked
class ShareStateModelTest {
    @Test
    void noConfirmedWriteIsLostOrOvertaken() {
        long first = TestSeed.get();
        for (long seed = first; seed < first + Integer.getInteger("groups.seeds", 40); seed++) {
            try {
                new Model(seed).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("-Dseed=" + seed + ": " + e, e);
            }
        }
    }

    /** One reading of a state by a leader. Each state that is written has a start offset of its own, as its name. */
    private static final class Reader {
        private SharePartitionKey key;
        private ShareStateStore store;
        private int leaderEpoch;
        private ShareState state;
        private long sequence;
        private boolean isFenced;
    }

    private static final class Model implements StateChannel {
        private final GroupFixture fixture = ShareCoordinator.fixture();
        private final SplittableRandom random;
        private final List<SharePartitionKey> keys = new ArrayList<>();
        private final List<ShareStateStore> stores = new ArrayList<>();
        private final List<Reader> readers = new ArrayList<>();

        /** For each written state, the one that it was made from. */
        private final Map<Long, Long> parents = new HashMap<>();

        /** By state epoch, the last state that was confirmed. */
        private final Map<Long, Long> confirmed = new HashMap<>();

        /** The state epoch of a key's last confirmed write, until an operator acts. */
        private final Map<SharePartitionKey, Long> mustStay = new HashMap<>();

        /** The state epochs that an operator may have ended. */
        private final Set<Long> ended = new HashSet<>();

        private int broker;
        private int leaderEpoch;
        private long names = 100;
        private int unanswered;
        private int confirmations;
        private boolean isCalm;

        Model(long seed) {
            random = new SplittableRandom(seed);
            fixture.cluster.topic("jobs", 2);
            for (int i = 0; i < 2; i++) {
                keys.add(new SharePartitionKey(GROUP, fixture.cluster.id("jobs"), i));
                stores.add(new BatchingStateStore(this, fixture.loop, fixture.scheduler.clock(), random));
            }
        }

        @Override
        public int coordinatorOf(String group) {
            return 7;
        }

        @Override
        public int brokerOf(int coordinator) {
            return fails(20) ? UNKNOWN : broker;
        }

        @Override
        public void send(int to, List<StateCall> calls, Consumer<List<StateReply>> done) {
            if (fails(5)) {
                travel(() -> ShareGroups.of(fixture.shard).states().apply(calls, unheard -> {}));
            }
            travel(() ->
                    ShareGroups.of(fixture.shard).states().apply(calls, replies -> travel(() -> done.accept(replies))));
        }

        private boolean fails(int oneIn) {
            return !isCalm && random.nextInt(oneIn) == 0;
        }

        private void travel(Runnable arrival) {
            if (!fails(40)) {
                Loop.Timer unused = fixture.loop.schedule(random.nextInt(fails(6) ? 1_000 : 5), arrival);
            }
        }

        void run() {
            fixture.loop.call(() -> reset(List.of()));
            for (int i = 0; i < 400; i++) {
                step();
                fixture.scheduler.advance(random.nextInt(40));
            }
            isCalm = true;
            fixture.loop.call(() -> fixture.journal.confirm());
            fixture.scheduler.advance(30_000);
            assertThat(unanswered).as("calls without an answer").isZero();

            fixture.loop.call(() -> reset(List.of()));
            leaderEpoch++;
            fixture.loop.call(this::read);
            fixture.scheduler.advance(100);
            int before = confirmations;
            fixture.loop.call(() -> write(readers.get(readers.size() - 1)));
            fixture.scheduler.advance(100);
            assertThat(confirmations).as("confirmed writes, without faults").isEqualTo(before + 1);
            failOver();
        }

        private void step() {
            int choice = random.nextInt(100);
            if (choice < 4) {
                failOver();
                return;
            }
            fixture.loop.call(() -> {
                if (choice < 5) {
                    operate();
                } else if (choice < 12) {
                    leaderEpoch += random.nextInt(2);
                    read();
                } else if (choice < 18) {
                    fixture.journal.hold();
                } else if (choice < 30) {
                    fixture.journal.confirm();
                } else if (choice < 32) {
                    fixture.journal.fail(ErrorCode.COORDINATOR_NOT_AVAILABLE);
                } else if (choice < 34) {
                    fixture.journal.refuseOnce(ErrorCode.NOT_COORDINATOR);
                } else if (!readers.isEmpty()) {
                    Reader reader = readers.get(readers.size() - 1 - random.nextInt(Math.min(4, readers.size())));
                    for (int i = random.nextInt(3); i >= 0; i--) {
                        write(reader);
                    }
                }
            });
        }

        private void read() {
            Reader reader = new Reader();
            reader.key = keys.get(random.nextInt(keys.size()));
            reader.leaderEpoch = fails(8) ? Math.max(0, leaderEpoch - 1) : leaderEpoch;
            reader.store = stores.get(reader.leaderEpoch % stores.size());
            List<Reader> earlier = List.copyOf(readers);
            Map<Long, Long> known = Map.copyOf(confirmed);
            unanswered++;
            reader.store.read(reader.key, reader.leaderEpoch, (loaded, error) -> {
                unanswered--;
                if (error == ErrorCode.NONE) {
                    assertFollows(loaded.state(), known, "a read");
                    earlier.forEach(other -> other.isFenced |= other.key.equals(reader.key));
                    reader.state = loaded.state();
                    reader.sequence = loaded.sequence();
                    readers.add(reader);
                }
            });
        }

        private void write(Reader reader) {
            long name = ++names;
            long epoch = reader.state.stateEpoch();
            boolean wasFenced = reader.isFenced;
            parents.put(name, reader.state.startOffset());
            reader.state = new ShareState(
                    epoch, name, List.of(new Range(name + 1, name + 3, RecordState.ACKNOWLEDGED, random.nextInt(5))));
            unanswered++;
            reader.store.write(reader.key, reader.leaderEpoch, ++reader.sequence, reader.state, error -> {
                unanswered--;
                if (error != ErrorCode.NONE) {
                    return;
                }
                assertThat(wasFenced).as("a write after a later read").isFalse();
                confirmations++;
                long last = confirmed.getOrDefault(epoch, ShareState.UNSET);
                assertThat(last == ShareState.UNSET || follows(name, last) || follows(last, name))
                        .as("confirmed writes form one line")
                        .isTrue();
                confirmed.put(epoch, Math.max(last, name));
                if (!ended.contains(epoch)) {
                    mustStay.put(reader.key, epoch);
                }
            });
        }

        private boolean follows(long name, long ancestor) {
            Long at = name;
            while (at != null && at > ancestor) {
                at = parents.get(at);
            }
            return at != null && at == ancestor;
        }

        private void assertFollows(ShareState state, Map<Long, Long> known, String what) {
            Long last = known.get(state.stateEpoch());
            assertThat(last == null || follows(state.startOffset(), last))
                    .as("%s has %d, and %d was confirmed", what, state.startOffset(), last)
                    .isTrue();
        }

        private void operate() {
            mustStay.clear();
            fixture.state
                    .shareStates()
                    .forEach((key, stored) -> ended.add(stored.state().stateEpoch()));
            switch (random.nextInt(3)) {
                case 0 -> reset(List.of(new Reset("jobs", keys.get(0).topicId(), random.nextInt(2), 0)));
                case 1 ->
                    ShareGroups.of(fixture.shard)
                            .offsets()
                            .delete(GROUP, Set.of(keys.get(0).topicId()), (ids, error) -> {});
                default -> {
                    fixture.shard.deleteGroup(GROUP, error -> {});
                    reset(List.of());
                }
            }
        }

        private void reset(List<Reset> resets) {
            fixture.journal.refuse(null);
            ShareGroups.of(fixture.shard).offsets().reset(GROUP, resets, error -> {});
        }

        /** The next coordinator has the replicated records and perhaps more, compacted up to any point. */
        private void failOver() {
            List<GroupRecord> log = fixture.journal.log();
            assertThat(Replays.replay(compacted(log)).shareStates().of(GROUP))
                    .as("a replay")
                    .isEqualTo(fixture.state.shareStates().of(GROUP));
            int kept = random.nextInt(fixture.journal.replicated(), log.size() + 1);
            fixture.loop.call(() -> {
                fixture.shard.end();
                if (random.nextBoolean()) {
                    fixture.journal.fail(ErrorCode.NOT_COORDINATOR);
                }
            });
            broker++;
            fixture.failOverTo(compacted(log.subList(0, kept)));
            StoredShareStates states = fixture.state.shareStates();
            states.forEach((key, stored) -> assertFollows(stored.state(), confirmed, "the next coordinator"));
            mustStay.forEach((key, epoch) -> assertThat(states.get(key))
                    .as("a state that no operator has touched")
                    .isNotNull()
                    .extracting(stored -> stored.state().stateEpoch())
                    .isEqualTo(epoch));
        }

        private List<GroupRecord> compacted(List<GroupRecord> log) {
            return Replays.compact(log, random.nextInt(log.size() + 1), random.nextBoolean());
        }
    }
}
