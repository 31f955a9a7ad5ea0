package io.moldau.sim.client;

import io.moldau.config.ShareConsumerConfig;
import io.moldau.consumer.AcknowledgeType;
import io.moldau.consumer.Deserializers;
import io.moldau.consumer.ShareConsumer;
import io.moldau.consumer.ShareConsumers;
import io.moldau.consumer.ShareRecord;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.ClientRuntime;
import io.moldau.sim.World;
import io.moldau.sim.runtime.SimClock;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.SimProcess;
import io.moldau.sim.runtime.Traced;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** A machine with a member of a share group, which is started again when it has crashed. */
public final class SimShareMember {
    private static final int MAX_PAUSE_MS = 150;

    /** Most numbers below this stand for no action. */
    private static final int ACTIONS = 120;

    private static final int OUTCOMES = 20;

    private final World world;
    private final String host;
    private final String topic;
    private final Map<String, String> settings;
    private final int lockMs;
    private final RandomGenerator chance;
    private final Consumer<ShareRecord<byte[], byte[]>> sink;
    private boolean restless = true;

    /** @param sink receives each record that a poll returns */
    public SimShareMember(
            World world,
            String host,
            String group,
            String topic,
            int lockMs,
            RandomGenerator chance,
            Consumer<ShareRecord<byte[], byte[]>> sink) {
        this.world = world;
        this.host = host;
        this.topic = topic;
        this.lockMs = lockMs;
        this.chance = chance;
        this.sink = sink;
        this.settings = Map.of(
                "bootstrap.servers",
                world.bootstrap(),
                "group.id",
                group,
                "share.acknowledgement.mode",
                chance.nextInt(4) == 0 ? "implicit" : "explicit",
                "share.acquire.mode",
                chance.nextBoolean() ? "record_limit" : "batch_optimized",
                "max.poll.records",
                List.of("2", "10", "500").get(chance.nextInt(3)),
                "fetch.max.bytes",
                chance.nextInt(4) == 0 ? "1000" : "1000000",
                "max.poll.interval.ms",
                "2500",
                "request.timeout.ms",
                "3000",
                "metadata.max.age.ms",
                "2000");
    }

    /** Starts a process that accepts, releases, rejects, renews, stalls, leaves and crashes at random. */
    public SimShareMember start() {
        new Life().later(1);
        return this;
    }

    /** Makes the member accept every record. */
    public void calm() {
        restless = false;
    }

    /** One process. */
    private final class Life {
        private final SimProcess process = new SimProcess(host, world.timeline(), new SimClock(world.timeline()));
        private final SimLoop user = process.loop("user");
        private final boolean explicit = "explicit".equals(settings.get("share.acknowledgement.mode"));
        private final ShareConsumer<byte[], byte[]> consumer;

        /** The records that it works on. */
        private List<ShareRecord<byte[], byte[]>> held = new ArrayList<>();

        Life() {
            SimLoop loop = process.loop("consumer");
            consumer = ShareConsumers.on(
                    new ClientRuntime(
                            loop,
                            process.clock(),
                            world.network().transport(host, process, List.of(loop)),
                            process.newChance(),
                            () -> {}),
                    ShareConsumerConfig.of(settings),
                    Deserializers.bytes(),
                    Deserializers.bytes());
            consumer.subscribe(List.of(topic));
        }

        void later(int ms) {
            Loop.Timer unused = user.schedule(ms, this::act);
        }

        private void act() {
            switch (restless ? chance.nextInt(ACTIONS) : -1) {
                case 0 -> world.timeline().after(0, Traced.of(host + " crashes", this::crash));
                case 1, 2 -> later(1 + chance.nextInt(2 * lockMs));
                case 3 -> {
                    held.clear();
                    consumer.unsubscribe();
                    consumer.subscribe(List.of(topic));
                    later(1);
                }
                default -> work();
            }
        }

        private void work() {
            List<ShareRecord<byte[], byte[]>> renewed = new ArrayList<>();
            for (ShareRecord<byte[], byte[]> record : explicit ? held : List.<ShareRecord<byte[], byte[]>>of()) {
                AcknowledgeType type = outcome(record);
                consumer.acknowledge(record, type);
                if (type == AcknowledgeType.RENEW) {
                    renewed.add(record);
                }
            }
            if (chance.nextInt(3) == 0) {
                consumer.commitAsync();
            }
            held = renewed;
            List<ShareRecord<byte[], byte[]>> records = consumer.poll(Duration.ZERO);
            records.forEach(sink);
            held.addAll(records);
            later(1 + chance.nextInt(records.isEmpty() ? MAX_PAUSE_MS : MAX_PAUSE_MS / 5));
        }

        /** Some records fail whoever has them, and some take longer than a lock. */
        private AcknowledgeType outcome(ShareRecord<byte[], byte[]> record) {
            if (!restless) {
                return AcknowledgeType.ACCEPT;
            }
            if (record.offset() % 23 == 7) {
                return AcknowledgeType.RELEASE;
            }
            if (record.offset() % 61 == 11 && chance.nextInt(OUTCOMES) > 0) {
                return AcknowledgeType.RENEW;
            }
            return switch (chance.nextInt(OUTCOMES)) {
                case 0, 1 -> AcknowledgeType.RELEASE;
                case 2 -> AcknowledgeType.REJECT;
                case 3 -> AcknowledgeType.RENEW;
                default -> AcknowledgeType.ACCEPT;
            };
        }

        /** The brokers see the connections of a killed process close, and nothing of a machine without power. */
        private void crash() {
            process.kill();
            boolean withMachine = chance.nextBoolean();
            if (withMachine) {
                world.network().machineCrashed(host);
            } else {
                world.network().processDied(process);
            }
            world.timeline().after(chance.nextInt(lockMs) * 1_000_000L, Traced.of(host + " starts", () -> {
                if (withMachine) {
                    world.network().machineBooted(host);
                }
                start();
            }));
        }
    }
}
