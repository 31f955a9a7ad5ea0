package io.moldau.sim;

import io.moldau.broker.log.checkpoint.MetaProperties;
import io.moldau.protocol.api.ApiKey;
import io.moldau.sim.Schedule.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Mistakes of people from which a cluster recovers with its whole history, so that every rule holds. Those that take
 * history away are a {@link Disaster}.
 */
final class Mistake {

    private static final int MAX_MISTAKES = 3;
    private static final int GAP_MS = 4_000;
    private static final int[] LENGTHS_MS = {500, 4_000, 12_000};

    private Mistake() {}

    /** Draws a few mistakes. */
    static List<Entry> draw(RandomGenerator chance) {
        List<Entry> entries = new ArrayList<>();
        long atMs = 0;
        for (int left = 1 + chance.nextInt(MAX_MISTAKES); left > 0; left--) {
            atMs += chance.nextInt(GAP_MS);
            int lengthMs = 1 + chance.nextInt(LENGTHS_MS[chance.nextInt(LENGTHS_MS.length)]);
            entries.add(new Entry(atMs, atMs + lengthMs, drawFault(chance)));
        }
        return entries;
    }

    private static Fault drawFault(RandomGenerator chance) {
        return switch (chance.nextInt(10)) {
            case 0, 1 -> new WrongStore(chance.nextBoolean());
            case 2 -> new TopicIdDropped(Simulation.TOPIC);
            case 3 -> new SettingsDeleted(Simulation.TOPIC, chance.nextBoolean());
            case 4, 5 -> new Late();
            default -> new WithFiles(DiskMistake.draw(chance));
        };
    }

    /** ZooKeeper is empty or another cluster's, and later the right one again. */
    record WrongStore(boolean foreign) implements Fault {
        @Override
        public Fault onQuorum() {
            return new QuorumOutage();
        }

        /** A broker with empty disks cannot know that a store is wrong. */
        @Override
        public void begin(World world) {
            if (!world.brokers().stream()
                    .allMatch(node -> node.disks().stream().allMatch(disk -> disk.exists(MetaProperties.NAME)))) {
                return;
            } else if (foreign) {
                world.storeMistakes().swap(Simulation.TOPIC);
            } else {
                world.storeMistakes().empty();
            }
        }

        @Override
        public void end(World world) {
            world.storeMistakes().putBack();
        }
    }

    /** An old tool writes a topic's node without its id, twice. */
    record TopicIdDropped(String topic) implements Fault {
        @Override
        public Fault onQuorum() {
            return new Late();
        }

        @Override
        public void begin(World world) {
            world.storeMistakes().dropTopicId(topic);
        }

        @Override
        public void end(World world) {
            begin(world);
        }
    }

    /** A tool deletes the node with a topic's settings. */
    record SettingsDeleted(String topic, boolean notifies) implements Fault {
        @Override
        public Fault onQuorum() {
            return new Late();
        }

        @Override
        public void begin(World world) {
            world.storeMistakes().deleteSettings(topic, notifies);
        }

        @Override
        public void end(World world) {}
    }

    /** The controller's requests reach their brokers again at the end. */
    static final class Late implements Fault {
        private @Nullable LateRequests requests;

        @Override
        public void begin(World world) {
            requests = world.recordRequests(ApiKey.STOP_REPLICA, ApiKey.LEADER_AND_ISR, ApiKey.UPDATE_METADATA);
        }

        @Override
        public void end(World world) {
            Objects.requireNonNull(requests).deliver();
        }

        @Override
        public String toString() {
            return "Late[]";
        }
    }

    /**
     * A broker is killed, loses files and starts again, unless it has the only complete in-sync replica of a partition.
     * What is restored at the end is from the beginning.
     */
    record WithFiles(DiskMistake mistake) implements Fault {
        @Override
        public void begin(World world) {
            mistake.prepare(world);
            if (mistake.kind() != DiskMistake.Kind.RESTORED) {
                make(world);
            }
        }

        @Override
        public void end(World world) {
            if (mistake.kind() == DiskMistake.Kind.RESTORED) {
                make(world);
            }
            world.storeMistakes().putBack(); // a broker whose directory is emptied would found a cluster in another one
            mistake.correct(world);
        }

        private void make(World world) {
            if (world.lostWrites().mayLose(mistake.broker())
                    && !world.storeMistakes().isDisplaced()) {
                world.broker(mistake.broker()).kill();
                mistake.make(world);
                world.broker(mistake.broker()).ensureRunning();
            }
        }
    }
}
