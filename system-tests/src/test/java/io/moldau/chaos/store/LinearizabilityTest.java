package io.moldau.chaos.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.controller.store.OpResult;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StoredNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LinearizabilityTest {
    private static final int HISTORIES = 2_000;
    private static final Outcome<List<OpResult>> CREATED = Outcome.done(List.of(new OpResult("/a", 0)));

    private final StoreHistory history = new StoreHistory();

    @Test
    void aReadAfterAnAcknowledgedWriteSeesIt() {
        create("/a").accept(CREATED);
        read("/a", false);
        assertThat(history.violation().orElseThrow()).contains("after 1 of 2", "read /a -> Optional.empty");
    }

    @Test
    void aWriteOfUnknownOutcomeMayAppearLateButNeverVanishes() {
        create("/a").accept(Outcome.refused(StoreError.CONNECTION_LOSS, ""));
        read("/a", false);
        assertThat(history.violation()).isEmpty();
        read("/a", true);
        assertThat(history.violation()).isEmpty();
        read("/a", false);
        assertThat(history.violation()).isPresent();
    }

    @Test
    void aWriteOfAnExpiredSessionHasNoEffect() {
        create("/a").accept(Outcome.refused(StoreError.SESSION_EXPIRED, ""));
        read("/a", true);
        assertThat(history.violation()).isPresent();
    }

    @Test
    void onlyOneOfTwoConcurrentCreationsSucceeds() {
        List.of(create("/a"), create("/a")).forEach(end -> end.accept(CREATED));
        assertThat(history.violation()).isPresent();
    }

    @Test
    void noReadSeesHalfOfATransaction() {
        create("/a", "/b").accept(Outcome.refused(StoreError.CONNECTION_LOSS, ""));
        read("/a", true);
        read("/b", false);
        assertThat(history.violation()).isPresent();
    }

    @Test
    void decidesAboutAHundredConcurrentReads() {
        Stream.generate(() -> history.read("/a"))
                .limit(100)
                .toList()
                .forEach(end -> end.accept(Outcome.done(Optional.empty())));
        read("/a", true);
        assertThat(history.violation().orElseThrow()).startsWith("after 100 of 101");
    }

    @Test
    void agreesWithTryingEveryOrder() {
        RandomGenerator chance = new SplittableRandom(1);
        int linearizable = 0;
        for (int i = 0; i < HISTORIES; i++) {
            List<Access> accesses =
                    Stream.generate(() -> Access.draw(chance)).limit(6).toList();
            boolean expected = hasOrder(0, accesses);
            assertThat(Linearizability.violation(0, accesses).isEmpty())
                    .as("%s", accesses)
                    .isEqualTo(expected);
            linearizable += expected ? 1 : 0;
        }
        assertThat(linearizable).isBetween(HISTORIES / 5, HISTORIES * 4 / 5);
    }

    /** The definition. A write without an answer can always come last. */
    private static boolean hasOrder(int state, List<Access> left) {
        return left.isEmpty()
                || left.stream().anyMatch(first -> {
                    List<Access> rest = new ArrayList<>(left);
                    rest.remove(first);
                    return rest.stream().noneMatch(other -> other.end() < first.start())
                            && first.applyTo(state)
                                    .filter(next -> hasOrder(next, rest))
                                    .isPresent();
                });
    }

    /** A read or write of one register. */
    private record Access(long start, long end, boolean writes, int value)
            implements Linearizability.Operation<Integer> {
        static Access draw(RandomGenerator chance) {
            long start = chance.nextInt(12);
            boolean writes = chance.nextBoolean();
            long end = writes && chance.nextInt(4) == 0 ? Linearizability.NEVER : start + chance.nextInt(6);
            return new Access(start, end, writes, chance.nextInt(3));
        }

        @Override
        public boolean isReadOnly() {
            return !writes;
        }

        @Override
        public Optional<Integer> applyTo(Integer state) {
            return writes || state == value ? Optional.of(value) : Optional.empty();
        }
    }

    private Consumer<Outcome<List<OpResult>>> create(String... paths) {
        return history.commit(Stream.of(paths)
                .<StoreOp>map(path -> StoreOp.create(path, StoreOp.NO_DATA))
                .toList());
    }

    private void read(String path, boolean exists) {
        history.read(path)
                .accept(Outcome.done(
                        exists ? Optional.of(new StoredNode(StoreOp.NO_DATA, 0, 1, 0, 0)) : Optional.empty()));
    }
}
