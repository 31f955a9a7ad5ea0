package io.moldau.sim.client;

import io.moldau.config.ConsumerConfig;
import io.moldau.consumer.ConsumeException;
import io.moldau.consumer.Consumer;
import io.moldau.consumer.ConsumerRecord;
import io.moldau.consumer.Consumers;
import io.moldau.consumer.Deserializers;
import io.moldau.consumer.RebalanceListener;
import io.moldau.consumer.WakeupException;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.ClientRuntime;
import io.moldau.sim.World;
import io.moldau.sim.check.OwnerRules;
import io.moldau.sim.check.ReadRules;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.SimProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A member of a group that consumes a topic together with others, and commits as it goes. */
public final class SimMember {

    private static final int MAX_PAUSE_MS = 100;

    /** Longer than a member may take between two polls. */
    private static final int SILENCE_MS = 7_000;

    /** Most numbers below this stand for no action: a group that always rebalances consumes nothing. */
    private static final int ACTIONS = 300;

    private final SimProcess process;
    private final SimLoop user;
    private final RandomGenerator chance;
    private final Consumption consumption;
    private final ReadRules rules;
    private final Set<String> topics;
    private final @Nullable OwnerRules owners;

    /** A classic consumer, and one of the consumer protocol if the member changes between them. */
    private final List<Consumer<byte[], byte[]>> consumers = new ArrayList<>();

    /** The index of the one that is subscribed. */
    private int protocol;

    private Consumer<byte[], byte[]> consumer;
    private boolean restless;

    /** @param consumption the records that the members of the group have consumed */
    public SimMember(World world, SimProcess process, String group, String topic, Consumption consumption) {
        this(world, process, group, Set.of(topic), consumption, "range,cooperative-sticky", null);
    }

    /**
     * @param assignor of the classic protocol
     * @param owners null for a member that stays classic
     */
    public SimMember(
            World world,
            SimProcess process,
            String group,
            Set<String> topics,
            Consumption consumption,
            String assignor,
            @Nullable OwnerRules owners) {
        this.process = process;
        this.user = process.loop("user");
        this.chance = process.newChance();
        this.consumption = consumption;
        this.rules = new ReadRules(process.name(), ReadRules.Gaps.NONE);
        this.topics = topics;
        this.owners = owners;
        SimLoop loop = process.loop("consumer");
        consumers.add(create(
                world, loop, group, Map.of("partition.assignment.strategy", assignor, "heartbeat.interval.ms", "500")));
        if (owners != null) {
            consumers.add(create(world, loop, group, Map.of("group.protocol", "consumer")));
            protocol = chance.nextInt(consumers.size());
        }
        this.consumer = consumers.get(protocol);
        subscribe();
    }

    private String clientId(int index) {
        return process.name() + (index == 0 ? "-classic" : "-consumer");
    }

    private Consumer<byte[], byte[]> create(World world, SimLoop loop, String group, Map<String, String> ofProtocol) {
        Map<String, String> settings = new HashMap<>(ofProtocol);
        if (owners != null) {
            settings.put("client.id", clientId(consumers.size()));
        }
        settings.putAll(Map.of(
                "bootstrap.servers", world.bootstrap(),
                "group.id", group,
                "auto.offset.reset", "earliest",
                "auto.commit.interval.ms", "200",
                "session.timeout.ms", "3000",
                "max.poll.interval.ms", "5000",
                "request.timeout.ms", "6000",
                "metadata.max.age.ms", "1000"));
        return Consumers.on(
                new ClientRuntime(
                        loop,
                        process.clock(),
                        world.network().transport(process.name(), process, List.of(loop)),
                        process.newChance(),
                        () -> {}),
                ConsumerConfig.of(settings),
                Deserializers.bytes(),
                Deserializers.bytes());
    }

    private void subscribe() {
        String client = clientId(protocol);
        consumer.subscribe(topics, new RebalanceListener() {
            @Override
            public void onPartitionsAssigned(Set<TopicPartition> partitions) {
                rules.onAssigned(partitions);
                if (owners != null) {
                    owners.onAssigned(client, partitions);
                }
            }

            @Override
            public void onPartitionsRevoked(Set<TopicPartition> partitions) {
                if (owners != null) {
                    owners.onRevoked(client, partitions);
                }
            }
        });
    }

    /** Starts to consume. */
    public SimMember start() {
        scheduleNext();
        return this;
    }

    /**
     * Makes the member leave and rejoin the group, miss its poll interval, pause and resume partitions, and wake up, at
     * random.
     */
    public SimMember restless() {
        restless = true;
        return this;
    }

    /** Makes the member consume all its partitions. */
    public void calm() {
        restless = false;
        consumer.resume(consumer.paused());
    }

    /** Kills the member's process; the member does not leave the group. */
    public void kill() {
        process.kill();
    }

    /** The member's own view of its assignment. */
    public Set<TopicPartition> assignment() {
        return consumer.assignment();
    }

    private void scheduleNext() {
        Loop.Timer unused = user.schedule(1 + chance.nextInt(MAX_PAUSE_MS), this::poll);
    }

    private void poll() {
        if (restless) {
            int action = chance.nextInt(ACTIONS);
            if (action == 0) {
                Loop.Timer unused = user.schedule(SILENCE_MS, this::poll);
                return;
            }
            disturb(action);
        }
        try {
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ZERO)) {
                rules.onRead(record.partition(), record.offset());
                consumption.note(record.partition(), record.offset());
            }
        } catch (WakeupException e) {
            // The next poll continues at the same position.
        } catch (ConsumeException e) {
            if (protocol == 0 || !String.valueOf(e.getMessage()).contains("group.version")) {
                throw e;
            }
            changeProtocol();
        }
        scheduleNext();
    }

    private void changeProtocol() {
        consumer.unsubscribe();
        protocol = 1 - protocol;
        consumer = consumers.get(protocol);
        subscribe();
    }

    private void disturb(int action) {
        switch (action) {
            case 1 -> {
                consumer.unsubscribe();
                subscribe();
            }
            case 2, 3, 4, 5 -> consumer.pause(consumer.assignment());
            case 6, 7, 8, 9, 10, 11, 12, 13 -> consumer.resume(consumer.paused());
            case 14, 15, 16, 17 -> consumer.wakeup();
            case 18, 19, 20, 21 -> consumer.commitAsync((offsets, failure) -> {});
            case 22, 23, 24, 25, 26 -> {
                if (owners != null) {
                    changeProtocol();
                }
            }
            default -> {}
        }
    }
}
