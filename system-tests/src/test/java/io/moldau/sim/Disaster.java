package io.moldau.sim;

import io.moldau.broker.log.checkpoint.MetaProperties;
import io.moldau.controller.store.MemoryTree.Backup;
import io.moldau.controller.store.StorePaths;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A mistake that takes history from a cluster: metadata, or files on which replication relies. Serves one run of a
 * {@link DisasterSimulation}.
 */
interface Disaster {

    /** Runs at an earlier moment, amid other faults. */
    default void prepare(World world) {}

    void strike(World world);

    /** What the operator does when the brokers have had their chance to start. */
    default void correct(World world) {}

    /** Whether it changes ZooKeeper alone, and thus may strike while brokers run. */
    default boolean isOfStore() {
        return false;
    }

    /** Whether the brokers can tell afterwards which replica has the acknowledged records. */
    default boolean leavesEvidence(Halt halt) {
        return true;
    }

    /** Whether only the checkpoints can show it, which a killed broker has not written for its last seconds. */
    default boolean needsCheckpoints() {
        return false;
    }

    /** How the brokers end before a disaster. */
    enum Halt {
        /** Not at all: afterwards the operator restarts them one by one. */
        NONE,
        SHUTDOWN,
        KILL,
        POWER_CUT
    }

    static Disaster draw(RandomGenerator chance, boolean onQuorum) {
        int broker = 1 + chance.nextInt(Simulation.BROKERS);
        if (onQuorum && chance.nextInt(3) == 0) {
            return new QuorumRestored();
        }
        return switch (chance.nextInt(onQuorum ? 7 : 14)) {
            case 0, 1 -> new BrokerGone(broker);
            case 2, 3, 4, 5, 6 -> new WithFiles(DiskMistake.draw(chance));
            case 7, 8, 9 -> new StoreRestored();
            case 10 -> new StoreLost();
            case 11 -> new TopicLost();
            case 12 -> new Duplicate(broker, chance.nextBoolean(), chance.nextBoolean());
            default ->
                new Undone(
                        chance.nextBoolean()
                                ? new Mistake.WrongStore(chance.nextBoolean())
                                : new Mistake.TopicIdDropped(Simulation.TOPIC));
        };
    }

    /** The bucket is an empty one until the operator notices. */
    final class WrongBucket implements Disaster {
        private @Nullable BucketMistakes bucket;

        @Override
        public void strike(World world) {
            world.invariants().suspend();
            bucket = new BucketMistakes(world);
            bucket.displace();
        }

        @Override
        public void correct(World world) {
            List<SimNode> running =
                    world.brokers().stream().filter(SimNode::isRunning).toList();
            running.forEach(SimNode::kill);
            Objects.requireNonNull(bucket).putBack();
            running.forEach(SimNode::ensureRunning);
        }

        @Override
        public String toString() {
            return "WrongBucket[]";
        }
    }

    /** A machine never returns. */
    record BrokerGone(int broker) implements Disaster {
        @Override
        public void strike(World world) {
            SimNode node = world.broker(broker);
            if (world.quorum().admitsLossOf(broker)) {
                node.retire();
                IntStream.range(0, node.disks().size())
                        .forEach(disk -> world.diskMistakes().remove(broker, disk, ""));
            }
        }
    }

    /** A broker loses files, whether or not another one in the ISR has their records. */
    record WithFiles(DiskMistake mistake) implements Disaster {
        @Override
        public void prepare(World world) {
            mistake.prepare(world);
        }

        @Override
        public void strike(World world) {
            mistake.make(world);
        }

        @Override
        public void correct(World world) {
            mistake.correct(world);
        }

        @Override
        public boolean needsCheckpoints() {
            return mistake.shortensLogs();
        }

        /**
         * After a power cut the controller compares the logs that it is shown, and waits for no directory. A killed
         * broker's whole directory agrees with itself and with the store, unless the cluster has changed since the copy.
         */
        @Override
        public boolean leavesEvidence(Halt halt) {
            return !(halt == Halt.POWER_CUT && mistake.kind() == DiskMistake.Kind.FORGOTTEN)
                    && !(halt == Halt.KILL && mistake.restoresLogDirectory());
        }
    }

    /** ZooKeeper is restored from a backup. */
    final class StoreRestored implements Disaster {
        private @Nullable Backup backup;

        @Override
        public void prepare(World world) {
            backup = world.storeMistakes().backUp();
        }

        @Override
        public void strike(World world) {
            world.storeMistakes().restore(Objects.requireNonNull(backup));
        }

        @Override
        public boolean isOfStore() {
            return true;
        }

        /** Brokers that run on acknowledge records of which the restarted ones learn nothing. */
        @Override
        public boolean leavesEvidence(Halt halt) {
            return halt != Halt.NONE;
        }

        @Override
        public String toString() {
            return "StoreRestored[]";
        }
    }

    /** The log of the quorum is restored on every voter, from backups of one moment. */
    final class QuorumRestored implements Disaster {
        private Runnable restore = () -> {};

        @Override
        public void prepare(World world) {
            restore = world.quorum().backUp(world.brokers());
        }

        @Override
        public void strike(World world) {
            world.invariants().suspend();
            restore.run();
            world.store().thaw();
        }

        @Override
        public String toString() {
            return "QuorumRestored[]";
        }
    }

    /** ZooKeeper's data is gone for good, and the operator forces a new cluster by removing {@code meta.properties}. */
    record StoreLost() implements Disaster {
        @Override
        public void strike(World world) {
            world.storeMistakes().empty();
        }

        @Override
        public void correct(World world) {
            world.brokers().forEach(SimNode::kill);
            world.storeMistakes().restore(world.storeMistakes().backUp());
            for (SimNode node : world.brokers()) {
                IntStream.range(0, node.disks().size())
                        .forEach(disk -> world.diskMistakes().remove(node.id(), disk, MetaProperties.NAME));
                if (!node.isRetired()) {
                    node.ensureRunning();
                }
            }
        }

        @Override
        public boolean isOfStore() {
            return true;
        }

        @Override
        public boolean leavesEvidence(Halt halt) {
            return false;
        }
    }

    /** A tool removes the nodes of the topic, and the operator creates it again. */
    record TopicLost() implements Disaster {
        @Override
        public void strike(World world) {
            world.invariants().suspend();
            world.storeMistakes().deleteAll(StorePaths.topic(Simulation.TOPIC));
            world.storeMistakes().deleteSettings(Simulation.TOPIC, false);
        }

        @Override
        public boolean isOfStore() {
            return true;
        }

        @Override
        public boolean leavesEvidence(Halt halt) {
            return false;
        }
    }

    /** A second broker with the same id starts, before the original if that is down, and is later removed. */
    final class Duplicate implements Disaster {
        private final int broker;
        private final boolean cloned;
        private final boolean sameAddress;
        private @Nullable SimNode twin;

        Duplicate(int broker, boolean cloned, boolean sameAddress) {
            this.broker = broker;
            this.cloned = cloned;
            this.sameAddress = sameAddress;
        }

        @Override
        public void strike(World world) {
            world.invariants().suspend();
            twin = world.duplicate(broker, cloned, sameAddress);
        }

        @Override
        public void correct(World world) {
            Objects.requireNonNull(twin).retire();
        }

        @Override
        public boolean isOfStore() {
            return true;
        }

        /** After a power cut the controller compares the logs that it is shown, and the twin shows its own. */
        @Override
        public boolean leavesEvidence(Halt halt) {
            return halt != Halt.POWER_CUT;
        }

        @Override
        public String toString() {
            return "Duplicate[broker=%d, cloned=%b, sameAddress=%b]".formatted(broker, cloned, sameAddress);
        }
    }

    /** A mistake with ZooKeeper that lasts through the restart of all brokers. */
    record Undone(Fault fault) implements Disaster {
        @Override
        public void strike(World world) {
            fault.begin(world);
        }

        @Override
        public void correct(World world) {
            fault.end(world);
        }

        @Override
        public boolean isOfStore() {
            return true;
        }
    }
}
