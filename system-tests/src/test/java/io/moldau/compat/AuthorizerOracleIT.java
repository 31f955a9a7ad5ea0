package io.moldau.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.security.acl.AclDecision;
import io.moldau.broker.security.acl.AclFeed;
import io.moldau.broker.security.acl.AclImage;
import io.moldau.config.AuthorizerConfig;
import io.moldau.controller.membership.BrokerLifecycle;
import io.moldau.controller.store.AclNode;
import io.moldau.controller.store.zookeeper.EmbeddedZooKeeper;
import io.moldau.controller.store.zookeeper.ZkEnsemble;
import io.moldau.controller.store.zookeeper.ZkMetadataStore;
import io.moldau.process.Limits;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.runtime.TestSeed;
import io.moldau.protocol.runtime.system.NettyLoopGroup;
import io.moldau.protocol.security.acl.AclBinding;
import io.moldau.protocol.security.acl.AclEntry;
import io.moldau.protocol.security.acl.AclFilter;
import io.moldau.protocol.security.acl.AclOperation;
import io.moldau.protocol.security.acl.PatternType;
import io.moldau.protocol.security.acl.PermissionType;
import io.moldau.protocol.security.acl.ResourcePattern;
import io.moldau.protocol.security.acl.ResourceType;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Kafka's AclAuthorizer and ours on one ZooKeeper: both write random ACLs at the same time, each reads what the other
 * wrote, and both answer random questions alike. {@code -Dseed} repeats the ACLs and questions of a run.
 */
@Tag("chaos")
class AuthorizerOracleIT {

    /** How many ACLs there are in each round: with few, a wildcard or a denial does not decide every question. */
    private static final List<Integer> SIZES = List.of(30, 100, 300, 1_000, Integer.getInteger("moldau.acls", 2_000));

    private static final int QUESTIONS = 10_000;
    private static final List<String> HOSTS = List.of("10.0.0.1", "10.0.0.2", "0:0:0:0:0:0:0:1");
    private static final List<String> PRINCIPALS =
            List.of("User:root", "User:a", "User:A", "User:CN=\"\u00e4\",O=b:c", "User:*", "Group:a", "Group:*");

    private final long seed = TestSeed.get();
    private final Random random = new Random(seed);
    private final Set<AclBinding> model = new LinkedHashSet<>();

    @ParameterizedTest(name = "allow.everyone.if.no.acl.found={0}")
    @ValueSource(booleans = {false, true})
    void decidesAsKafkaDoes(boolean open, @TempDir Path directory) throws Exception {
        try (EmbeddedZooKeeper server = EmbeddedZooKeeper.start(directory, 0, false);
                NettyLoopGroup loops = new NettyLoopGroup("acl", 1, (where, cause) -> cause.printStackTrace());
                ZkMetadataStore store = new ZkMetadataStore(
                        loops.loops().get(0), ZkEnsemble.embedded(server.address()), 60_000, 60_000);
                KafkaAuthorizer kafka = new KafkaAuthorizer(Map.of(
                        "zookeeper.connect",
                        server.address().servers(),
                        "super.users",
                        "User:root",
                        "allow.everyone.if.no.acl.found",
                        Boolean.toString(open)))) {
            Loop loop = loops.loops().get(0);
            AclFeed feed = new AclFeed(store, new AuthorizerConfig(true, Set.of("User:root"), open));
            BrokerLifecycle lifecycle = new BrokerLifecycle(store, loop, new Random(1));
            CompletableFuture<Boolean> read = new CompletableFuture<>();
            lifecycle.start(id -> lifecycle.watch(feed, () -> read.complete(true)));
            assertThat(read).succeedsWithin(Limits.HANG);
            for (int size : SIZES) {
                List<AclBinding> added = Stream.generate(this::acl)
                        .filter(model::add)
                        .limit(size - model.size())
                        .toList();
                change(added, kafka::add, Set::addAll, feed, loop);
                compare(feed, kafka);
                List<AclBinding> removed =
                        model.stream().filter(acl -> random.nextInt(4) == 0).toList();
                removed.forEach(model::remove);
                change(removed, kafka::remove, Set::removeAll, feed, loop);
                compare(feed, kafka);
            }
        }
    }

    /** Each side changes half of the ACLs, at the same time and often on the same nodes. */
    private static void change(
            List<AclBinding> acls,
            Consumer<List<AclFilter>> kafka,
            BiConsumer<Set<AclEntry>, List<AclEntry>> edit,
            AclFeed feed,
            Loop loop) {
        int half = acls.size() / 2;
        Map<ResourcePattern, List<AclEntry>> ours = acls.stream()
                .limit(half)
                .collect(Collectors.groupingBy(
                        AclBinding::pattern, Collectors.mapping(AclBinding::entry, Collectors.toList())));
        CompletableFuture<Object> errors = new CompletableFuture<>();
        loop.execute(() -> feed.update(
                ours.keySet(),
                (pattern, entries) -> edit.accept(entries, ours.getOrDefault(pattern, List.of())),
                errors::complete));
        kafka.accept(acls.stream().skip(half).map(AclFilter::of).toList());
        assertThat(errors).succeedsWithin(Limits.HANG).isEqualTo(Map.of());
    }

    private void compare(AclFeed feed, KafkaAuthorizer kafka) {
        await().atMost(Limits.HANG)
                .until(() -> model.equals(new HashSet<>(feed.image().list(AclFilter.ALL))));
        await().atMost(Limits.HANG)
                .until(() -> kafka.lists(AclFilter.ALL, model.stream().map(AclFilter::of)));
        AclImage image = feed.image();
        Map<String, Integer> outcomes = new TreeMap<>();
        for (int i = 0; i < QUESTIONS; i++) {
            ResourcePattern resource = new ResourcePattern(pick(AclNode.TYPES), name(5), PatternType.LITERAL);
            AclEntry client = new AclEntry(pick(PRINCIPALS), pick(HOSTS), operation(), PermissionType.ALLOW);
            AclFilter question = AclFilter.of(new AclBinding(resource, client));
            AclDecision decision = image.decide(
                    client.principal(), client.host(), client.operation(), resource.type(), resource.name());
            assertThat(decision.isAllowed()).as("%s: %s", question, decision).isEqualTo(kafka.allows(question));
            outcomes.merge(decision.reason() + " " + decision.isAllowed(), 1, Integer::sum);
            if (client.operation() == AclOperation.WRITE) {
                assertThat(image.allowsAny(client.principal(), client.host(), client.operation(), resource.type()))
                        .as("by type: %s", question)
                        .isEqualTo(kafka.allowsAny(question));
            }
            if (i % 100 == 0) {
                AclFilter filter = AclFilter.of(
                        pick(List.of(ResourceType.values())), name(3), pick(List.of(PatternType.values())));
                assertThat(kafka.lists(filter, image.list(filter).stream().map(AclFilter::of)))
                        .as("%s", filter)
                        .isTrue();
            }
        }
        System.out.println(model.size() + " ACLs: " + outcomes);
    }

    private AclBinding acl() {
        return new AclBinding(
                new ResourcePattern(
                        pick(AclNode.TYPES), name(3), pick(List.of(PatternType.LITERAL, PatternType.PREFIXED))),
                new AclEntry(
                        pick(PRINCIPALS),
                        random.nextBoolean() ? "*" : pick(HOSTS),
                        random.nextInt(12) == 0 ? AclOperation.ALL : operation(),
                        random.nextInt(6) == 0 ? PermissionType.DENY : PermissionType.ALLOW));
    }

    private AclOperation operation() {
        return pick(List.copyOf(EnumSet.range(AclOperation.READ, AclOperation.DESCRIBE_TOKENS)));
    }

    private String name(int maxLength) {
        return Stream.generate(() -> pick(List.of("a", "a", "a", "b", "b", "\u00df", ":", "*")))
                .limit(1 + random.nextInt(maxLength))
                .collect(Collectors.joining());
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
