package io.moldau.controller.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.Endpoint;
import io.moldau.config.SecurityProtocol;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.store.BrokerNode;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreFixture;
import io.moldau.controller.store.StoreOp;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.sim.store.SimStore;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Two processes with one broker id and the same advertised address. */
class DuplicateBrokerTest extends StoreFixture {

    private static final String PATH = "/brokers/ids/1";

    private final class Claimant {
        final Alarms alarms = new Alarms();
        final List<Outcome<BrokerRegistration>> answers = new ArrayList<>();
        final BrokerRegistrar registrar;

        Claimant(SimStore session, String... holds) {
            registrar = new BrokerRegistrar(session, loop, 1, node().withHolds(List.of(holds)), 7_000, alarms);
            register();
        }

        void register() {
            loop.call(() -> registrar.register(answers::add));
            scheduler.runReady();
        }

        boolean isAlarmed() {
            return alarms.isRaised(BrokerRegistrar.NOT_REGISTERED);
        }
    }

    private static BrokerNode node() {
        return new BrokerNode(List.of(new Endpoint("PLAINTEXT", SecurityProtocol.PLAINTEXT, "a", 9092)), null, -1, 0);
    }

    @Test
    void aCloneIsRefusedAndTheLiveBrokerKeepsItsRegistration() {
        Claimant live = new Claimant(store, "disk");
        Claimant clone = new Claimant(other, "copy of the disk");

        scheduler.advance(60_000);

        assertThat(clone.answers).singleElement().satisfies(answer -> {
            assertThat(answer.error()).contains(StoreError.NODE_EXISTS);
            assertThat(answer.toString()).contains("taken by a live broker", "clone");
        });
        assertThat(live.answers).singleElement().matches(Outcome::isDone);
        assertThat(live.isAlarmed()).isFalse();
        assertThat(tree.text(PATH)).doesNotContain("copy");
    }

    @Test
    void aProcessThatHoldsWhatAnotherHeldReplacesItAtOnce() {
        new Claimant(store, "first process", "disk");

        Claimant restarted = new Claimant(other, "second process", "disk");

        assertThat(restarted.answers).singleElement().matches(Outcome::isDone);
    }

    @Test
    void aKafkaBrokerIsWaitedForAsLongAsItsSessionLasts() {
        write(store, StoreOp.createEphemeral(PATH, node().encode()));
        Claimant successor = new Claimant(other, "disk");

        scheduler.advance(21_000);
        assertThat(successor.answers).isEmpty();
        assertThat(successor.isAlarmed()).isTrue();
        store.expire();
        scheduler.runReady();

        assertThat(successor.answers).singleElement().matches(Outcome::isDone);
        assertThat(successor.isAlarmed()).isFalse();
    }

    @Test
    void aRegistrationWithoutASessionIsReplacedAtOnce() {
        write(store, StoreOp.create(PATH, node().encode()));

        assertThat(new Claimant(other, "disk").answers).singleElement().matches(Outcome::isDone);
    }

    @Test
    void aDeletedRegistrationIsReportedAlsoAfterOtherChanges() {
        Claimant live = new Claimant(store, "disk");
        write(other, StoreOp.set(PATH, node().encode(), StoreOp.ANY_VERSION));
        scheduler.runReady();
        assertThat(live.answers).hasSize(1);

        write(other, new StoreOp.Delete(PATH, StoreOp.ANY_VERSION));
        scheduler.runReady();

        assertThat(live.answers).hasSize(2).last().matches(answer -> answer.failedWith(StoreError.NO_NODE));
        assertThat(live.isAlarmed()).isTrue();
        live.register();
        assertThat(live.answers.get(2).value().epoch())
                .isGreaterThan(live.answers.get(0).value().epoch());
        assertThat(live.isAlarmed()).isFalse();
    }

    /** A process without holds replaces a registration with its endpoints, as early versions do. */
    @Test
    void anEvictedBrokerSaysSoAndRegistersWhenTheOtherHasGone() {
        Claimant live = new Claimant(store, "disk");
        Claimant old = new Claimant(other);

        assertThat(live.answers).hasSize(2);
        live.register();
        scheduler.advance(5_000);
        assertThat(live.alarms.raised().get(0).problem()).contains("another process has registered broker id 1");
        assertThat(old.answers).singleElement().matches(Outcome::isDone);
        other.expire();
        scheduler.runReady();

        assertThat(live.answers).hasSize(3).last().matches(Outcome::isDone);
        assertThat(live.isAlarmed()).isFalse();
    }
}
