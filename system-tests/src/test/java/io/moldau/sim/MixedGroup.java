package io.moldau.sim;

import io.moldau.broker.coordinator.group.GroupStatus;
import io.moldau.protocol.runtime.Ordered;
import io.moldau.sim.check.OwnerRules;
import io.moldau.sim.client.Consumption;
import io.moldau.sim.client.SimMember;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A group whose members change between the classic and the consumer protocol at random, so that it converts in both
 * directions. Beside the main topic they subscribe to an empty one, which gives them more partitions to hand over.
 */
final class MixedGroup {
    /** Short timeouts, in the proportions of the defaults. */
    static final Map<String, String> BROKERS = Ordered.copyOf(new TreeMap<>(Map.of(
            "moldau.group.version", "1",
            "moldau.group.consumer.disconnect.timeout.ms", "1500",
            "group.consumer.min.heartbeat.interval.ms", "400",
            "group.consumer.heartbeat.interval.ms", "400",
            "group.consumer.min.session.timeout.ms", "3000",
            "group.consumer.session.timeout.ms", "3000")));

    static final String SPARE_TOPIC = "spare";
    static final int SPARE_PARTITIONS = 3;

    private static final int MEMBERS = 3;
    private static final int MAX_CHECK_PAUSE_MS = 1_000;

    private final World world;
    private final String group;
    private final OwnerRules rules;
    private final RandomGenerator chance;

    MixedGroup(World world, String group) {
        this.world = world;
        this.group = group;
        this.chance = new SplittableRandom(world.seed());
        this.rules = new OwnerRules(
                group,
                () -> world.replicas()
                        .askCoordinator(
                                group,
                                (log, shard) -> shard.describeAll().stream()
                                        .filter(status ->
                                                status.description().groupId().equals(group))
                                        .flatMap(MixedGroup::membersOf)
                                        .collect(Collectors.toSet())));
    }

    /** Starts the members, and compares the coordinator's memory with its log at random moments. */
    List<SimMember> start(String topic, Consumption consumption) {
        String assignor = chance.nextBoolean() ? "cooperative-sticky" : "range";
        checkLater();
        return IntStream.range(0, MEMBERS)
                .mapToObj(i -> world.member(
                                group,
                                Ordered.copyOf(new TreeSet<>(Set.of(topic, SPARE_TOPIC))),
                                consumption,
                                assignor,
                                rules)
                        .restless())
                .toList();
    }

    private void checkLater() {
        world.timeline().afterUntraced(1_000_000L * (1 + chance.nextInt(MAX_CHECK_PAUSE_MS)), () -> {
            world.observe(() -> world.replicas().askCoordinator(group, (log, shard) -> {
                OwnerRules.checkReplay(log, shard);
                return true;
            }));
            checkLater();
        });
    }

    private static Stream<OwnerRules.Member> membersOf(GroupStatus group) {
        return group.consumer() == null
                ? group.description().members().stream()
                        .map(member -> new OwnerRules.Member(member.clientId(), member.memberId()))
                : group.consumer().members().stream()
                        .map(member -> new OwnerRules.Member(member.clientId(), member.memberId()));
    }
}
