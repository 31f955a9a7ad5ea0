package io.moldau.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.StoredGroups;
import io.moldau.protocol.api.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Consumers that join, leave, crash and pause, with a coordinator whose log stalls, refuses records, and moves to
 * another broker with all replicated records and some of the others.
 */
class GroupShardRandomTest {

    private static final int STEPS = 1_500;

    static List<Long> seeds() {
        List<Long> seeds = new ArrayList<>();
        for (long seed = 0; seed < Integer.getInteger("moldau.seeds", 40); seed++) {
            seeds.add(seed);
        }
        return seeds;
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void noPartitionHasTwoOwnersAndNoAcknowledgedOffsetIsLost(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        GroupFixture fixture = new GroupFixture(random.nextBoolean() ? Integer.MAX_VALUE : 6);
        ClientHistory history = new ClientHistory();
        List<RandomConsumer> consumers = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            consumers.add(new RandomConsumer(fixture, history, "c" + i, i < 2 ? "static" + i : null));
        }
        for (int step = 0; step < STEPS; step++) {
            disturb(fixture, random);
            RandomConsumer consumer = consumers.get(random.nextInt(consumers.size()));
            int choice = random.nextInt(100);
            if (choice < 2) {
                consumer.crash();
            } else if (choice < 3) {
                consumer.leave();
            } else {
                consumer.step(random.nextInt(4) == 0);
            }
            fixture.scheduler.advance(random.nextInt(20) == 0 ? random.nextInt(9_000) : random.nextInt(200));
            history.checkCommits(fixture);
        }
        calm(fixture, consumers);
        assertThat(fixture.state()).isEqualTo("Stable");
        assertThat(consumers).allMatch(RandomConsumer::isStable);
        assertThat(history.ownedIn(consumers.get(0).generation())).isEqualTo(ClientHistory.PARTITIONS);
        checkReplay(fixture);

        fixture.loop.call(fixture.shard::end);
        fixture.journal.fail(ErrorCode.NOT_COORDINATOR);
        assertThat(history.unanswered()).isZero();
        fixture.scheduler.advance(10L * GroupFixture.RETENTION_CHECK_MS);
        assertThat(fixture.scheduler.pending()).isZero();
    }

    private static void disturb(GroupFixture fixture, SplittableRandom random) {
        int choice = random.nextInt(200);
        if (choice < 8) {
            fixture.journal.hold();
        } else if (choice < 20) {
            fixture.loop.call(fixture.journal::confirm);
        } else if (choice < 22) {
            fixture.loop.call(() -> fixture.journal.fail(ErrorCode.COORDINATOR_NOT_AVAILABLE));
        } else if (choice < 24) {
            fixture.journal.refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        } else if (choice < 32) {
            fixture.journal.refuse(null);
        } else if (choice < 34) {
            move(fixture, random);
        }
    }

    /** The next coordinator has all replicated records, and a random number of the others. */
    private static void move(GroupFixture fixture, SplittableRandom random) {
        List<GroupRecord> log = fixture.journal.log();
        int kept = random.nextInt(fixture.journal.replicated(), log.size() + 1);
        fixture.loop.call(() -> {
            fixture.shard.end();
            fixture.journal.fail(ErrorCode.NOT_COORDINATOR);
        });
        fixture.failOverTo(log.subList(0, kept));
    }

    private static void calm(GroupFixture fixture, List<RandomConsumer> consumers) {
        fixture.journal.refuse(null);
        fixture.loop.call(fixture.journal::confirm);
        for (int round = 0; round < 800; round++) {
            consumers.forEach(consumer -> consumer.step(false));
            fixture.scheduler.advance(250);
        }
    }

    private static void checkReplay(GroupFixture fixture) {
        StoredGroups replayed = new StoredGroups();
        fixture.journal.log().forEach(replayed::replay);
        assertThat(fixture.state).usingRecursiveComparison().isEqualTo(replayed);
    }
}
