package io.moldau.sim;

import io.moldau.config.TopicTiering;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.Schedule.Entry;
import io.moldau.sim.bucket.BucketFault;
import io.moldau.sim.bucket.BucketRequest;
import io.moldau.sim.bucket.BucketRequest.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** The faults of a bucket, and an operator's changes of tiered topics; each is undone at its end. */
final class TierChange {
    private static final int MAX_FAULTS = 5;
    private static final int MAX_CHANGES = 3;
    private static final int GAP_MS = 2_000;
    private static final int LENGTH_MS = 4_000;
    private static final int MAX_SLOW_MS = 400;
    private static final int PERCENT = 100;
    private static final int PERMILLE = 1_000;
    private static final List<Integer> SHARES = List.of(10, 30, PERCENT);

    /** Those that a real store has: none outlasts the deadline. */
    static final List<BucketFault> FAULTS = List.of(
            BucketFault.DOWN,
            BucketFault.FAILING,
            BucketFault.THROTTLING,
            BucketFault.LOST_ANSWER,
            BucketFault.LATE_EFFECT,
            BucketFault.FALSE_REFUSAL,
            BucketFault.UNFINISHED);

    private TierChange() {}

    /** Draws faults of the bucket, faults of brokers in the middle of a request to it, and changes of these topics. */
    static List<Entry> draw(RandomGenerator chance, List<String> topics) {
        List<Entry> entries = new ArrayList<>();
        long atMs = 0;
        for (int left = 1 + chance.nextInt(MAX_FAULTS); left > 0; left--) {
            atMs += chance.nextInt(GAP_MS);
            entries.add(new Entry(atMs, atMs + 1 + chance.nextInt(LENGTH_MS), fault(chance)));
        }
        atMs = 0;
        for (int left = chance.nextInt(MAX_CHANGES + 1); left > 0; left--) {
            atMs += chance.nextInt(2 * GAP_MS);
            long endMs = atMs + 1 + chance.nextInt(LENGTH_MS);
            entries.add(new Entry(atMs, endMs, change(chance, pick(chance, topics))));
            atMs = endMs;
        }
        return entries;
    }

    private static Fault fault(RandomGenerator chance) {
        int broker = 1 + chance.nextInt(Simulation.BROKERS);
        return switch (chance.nextInt(8)) {
            case 0 -> new SlowBucket(1 + chance.nextInt(MAX_SLOW_MS));
            case 1, 2, 3 ->
                new InMidRequest(
                        broker,
                        pick(chance, List.of(Kind.UPLOAD, Kind.UPLOAD, Kind.PUT_IF, Kind.PUT_IF, Kind.DOWNLOAD)),
                        pick(
                                chance,
                                List.of(
                                        new Fault.Kill(broker),
                                        new Fault.Stop(broker),
                                        new Fault.Pause(broker),
                                        new Fault.PowerLoss(broker),
                                        new Fault.DiskLoss(broker, 0),
                                        new Fault.Isolation(broker),
                                        new Fault.Expiry(broker))));
            default -> new Strike(pick(chance, FAULTS), pick(chance, SHARES), chance.nextBoolean() ? 0 : broker);
        };
    }

    private static Fault change(RandomGenerator chance, String topic) {
        boolean mayLose = topic.equals(ChangingTopic.TOPIC);
        TopicPartition partition = new TopicPartition(topic, chance.nextInt(Simulation.PARTITIONS));
        int first = chance.nextInt(Simulation.BROKERS);
        return switch (chance.nextInt(mayLose ? 8 : 5)) {
            case 0, 1 -> new TieringOff(topic, false, chance.nextInt(3) > 0);
            case 2 -> new TopicChange.Setting(topic, "remote.log.copy.disable", "true");
            case 3, 4 ->
                new TopicChange.Reassignment(partition, List.of(1 + first, 1 + (first + 1) % Simulation.BROKERS));
            case 5 -> new TieringOff(topic, true, true);
            case 6 -> new TopicChange.RecordDeletion(partition, chance.nextInt(PERMILLE + 1));
            default -> new Recreation(topic);
        };
    }

    private static <T> T pick(RandomGenerator chance, List<T> choices) {
        return choices.get(chance.nextInt(choices.size()));
    }

    /** A fault strikes a share of the requests of one broker, or with {@code broker} 0 of all. */
    record Strike(BucketFault fault, int percent, int broker) implements Fault {
        @Override
        public void begin(World world) {
            world.undoAtEnd(
                    this,
                    world.bucket()
                            .inject(
                                    fault,
                                    request -> (broker == 0 || request.process().equals("b" + broker))
                                            && world.timeline().chance().nextInt(PERCENT) < percent));
        }

        @Override
        public void end(World world) {
            world.undo(this);
        }
    }

    /** Each request takes so much longer. */
    record SlowBucket(int ms) implements Fault {
        @Override
        public void begin(World world) {
            world.bucket().slow(ms);
        }

        @Override
        public void end(World world) {
            world.bucket().slow(0);
        }
    }

    /** A fault begins when a broker has just begun a request, which a fault at a random time rarely meets. */
    record InMidRequest(int broker, Kind kind, Fault fault) implements Fault {
        private static final int MAX_DELAY_MICROS = 10_000;

        @Override
        public Fault onQuorum() {
            return new InMidRequest(broker, kind, fault.onQuorum());
        }

        @Override
        public void begin(World world) {
            var state = new Object() {
                boolean over;
                boolean begun;
            };
            Runnable strike = () -> {
                if (!state.over && !state.begun) {
                    state.begun = true;
                    fault.begin(world);
                }
            };
            world.bucket().onRequest(request -> {
                if (!state.over && !state.begun && isMeant(request)) {
                    long micros = world.timeline().chance().nextInt(MAX_DELAY_MICROS);
                    world.timeline().afterMicros(micros, fault + " meets " + request, strike);
                }
            });
            world.undoAtEnd(this, () -> {
                state.over = true;
                if (state.begun) {
                    fault.end(world);
                }
            });
        }

        private boolean isMeant(BucketRequest request) {
            return request.kind() == kind && request.process().equals("b" + broker);
        }

        @Override
        public void end(World world) {
            world.undo(this);
        }
    }

    /** Tiering is turned off, with or without the loss of what only the bucket has, and perhaps later on again. */
    record TieringOff(String topic, boolean deletes, boolean onAgain) implements Fault {
        @Override
        public void begin(World world) {
            if (deletes) {
                world.operator().configure(topic, "remote.log.delete.on.disable", "true");
            }
            world.operator().configure(topic, TopicTiering.ENABLE, "false");
        }

        @Override
        public void end(World world) {
            if (onAgain) {
                world.operator().configure(topic, TopicTiering.ENABLE, "true");
            }
        }
    }

    /** A topic is deleted, and later created again; it is tiered also if a client's request has created it. */
    record Recreation(String topic) implements Fault {
        @Override
        public void begin(World world) {
            world.operator().deleteTopic(topic);
        }

        @Override
        public void end(World world) {
            Map<String, String> settings = new TreeMap<>(TieredTopic.SETTINGS);
            settings.put("local.retention.bytes", "0");
            world.operator().createTopic(topic, Simulation.PARTITIONS, settings);
            settings.forEach((key, value) -> world.operator().configure(topic, key, value));
        }
    }
}
