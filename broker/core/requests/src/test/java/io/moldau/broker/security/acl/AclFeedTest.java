package io.moldau.broker.security.acl;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.AuthorizerConfig;
import io.moldau.controller.store.AclChangeNode;
import io.moldau.controller.store.AclNode;
import io.moldau.controller.store.StoreFixture;
import io.moldau.controller.store.StoreOp;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.security.acl.AclBinding;
import io.moldau.protocol.security.acl.AclEntry;
import io.moldau.protocol.security.acl.AclFilter;
import io.moldau.protocol.security.acl.AclOperation;
import io.moldau.protocol.security.acl.PatternType;
import io.moldau.protocol.security.acl.PermissionType;
import io.moldau.protocol.security.acl.ResourcePattern;
import io.moldau.protocol.security.acl.ResourceType;
import io.moldau.sim.store.SimStore;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** ACLs in a store that several brokers change and watch. */
class AclFeedTest extends StoreFixture {

    private static final ResourcePattern ORDERS =
            new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL);

    private AclFeed feed(SimStore session) {
        AclFeed feed = new AclFeed(session, new AuthorizerConfig(true, Set.of(), true));
        assertThat(ask(feed::start).isDone()).isTrue();
        return feed;
    }

    private static AclEntry entry(Object user) {
        return new AclEntry("User:" + user, "*", AclOperation.READ, PermissionType.ALLOW);
    }

    private Map<ResourcePattern, ApiException> update(
            AclFeed feed, Set<ResourcePattern> patterns, Consumer<Set<AclEntry>> edit) {
        List<Map<ResourcePattern, ApiException>> errors = new ArrayList<>();
        loop.call(() -> feed.update(patterns, (pattern, entries) -> edit.accept(entries), errors::add));
        scheduler.runReady();
        return errors.get(0);
    }

    /** CVE-2024-27309. Concurrent changes concern different users, so that their order does not matter. */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void concurrentChangesLoseNothingAndReachABrokerThatWasDisconnected(long seed) {
        Random random = new Random(seed);
        List<AclFeed> writers = List.of(feed(store), feed(store));
        AclFeed reader = feed(other);
        Set<AclBinding> model = new HashSet<>();
        for (int round = 0; round < 60; round++) {
            int fault = random.nextInt(3);
            if (fault == 1) {
                other.suspend();
            } else if (fault == 2) {
                other.expire();
            }
            for (int user = 0; user < 4; user++) {
                changeAtRandom(writers.get(random.nextInt(2)), entry(user), random, model);
            }
            scheduler.runReady();
            if (fault == 1) {
                other.reconnect();
                loop.call(reader::resume);
            } else if (fault == 2) {
                other.reconnect();
                loop.call(() -> reader.start(done -> {}));
            }
            scheduler.runReady();

            for (AclFeed feed : List.of(reader, writers.get(0), writers.get(1))) {
                assertThat(Set.copyOf(feed.image().list(AclFilter.ALL))).isEqualTo(model);
            }
        }
    }

    private void changeAtRandom(AclFeed feed, AclEntry entry, Random random, Set<AclBinding> model) {
        ResourcePattern pattern = new ResourcePattern(
                ResourceType.TRANSACTIONAL_ID,
                "x:" + random.nextInt(2),
                random.nextBoolean() ? PatternType.LITERAL : PatternType.PREFIXED);
        BiConsumer<ResourcePattern, Set<AclEntry>> edit;
        if (random.nextInt(3) == 0) {
            model.add(new AclBinding(pattern, entry));
            edit = (any, entries) -> entries.add(entry);
        } else {
            model.remove(new AclBinding(pattern, entry));
            edit = (any, entries) -> entries.remove(entry);
        }
        loop.call(() ->
                feed.update(Set.of(pattern), edit, errors -> assertThat(errors).isEmpty()));
    }

    @Test
    void aNodeThatIsDeletedAndCreatedAgainIsNotOverwritten() {
        AclFeed feed = feed(store);
        update(feed, Set.of(ORDERS), entries -> entries.add(entry("old")));

        loop.call(() -> feed.update(Set.of(ORDERS), (pattern, entries) -> entries.clear(), errors -> {}));
        update(feed, Set.of(ORDERS), entries -> {
            // After this change has read the node, and the one above has deleted it.
            other.commit(
                    List.of(StoreOp.create(AclNode.path(ORDERS), AclNode.encode(Set.of(entry("new"))))), done -> {});
            entries.add(entry("late"));
        });

        assertThat(feed.image().list(AclFilter.ALL))
                .map(AclBinding::entry)
                .containsExactlyInAnyOrder(entry("new"), entry("late"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{",
                "{'version':2,'acls':[]}",
                "{'version':1}",
                "{'version':1,'acls':[{'principal':'User:a','host':'*','operation':'Raed','permissionType':'Deny'}]}"
            })
    void aMalformedNodeDeniesUntilItIsRemoved(String json) {
        AclFeed feed = feed(store);
        BooleanSupplier reads = () -> feed.image()
                .decide("User:a", "h", AclOperation.READ, ResourceType.TOPIC, "orders")
                .isAllowed();
        write(
                other,
                StoreOp.create(AclNode.path(ORDERS), json.replace('\'', '"').getBytes(StandardCharsets.UTF_8)));
        write(other, AclChangeNode.notification(ORDERS));

        assertThat(reads.getAsBoolean()).isFalse();
        assertThat(update(feed, Set.of(ORDERS), entries -> entries.add(entry("a"))))
                .containsKey(ORDERS);
        assertThat(update(feed, Set.of(ORDERS), Set::clear)).isEmpty();
        assertThat(reads.getAsBoolean()).isTrue();
    }

    @Test
    void neitherANodeNorADirectoryOutgrowsAPacket() {
        AclFeed feed = feed(store);
        Set<ResourcePattern> longNames = IntStream.range(0, 40)
                .mapToObj(i -> new ResourcePattern(ResourceType.GROUP, i + "g".repeat(30_000), PatternType.LITERAL))
                .collect(Collectors.toSet());

        assertThat(update(feed, Set.of(ORDERS), entries -> entries.add(entry("a".repeat(AclUpdate.MAX_PACKET_BYTES)))))
                .containsKey(ORDERS);
        assertThat(update(feed, longNames, entries -> entries.add(entry("a"))).size())
                .isEqualTo(7);
        assertThat(feed.image().patterns().count()).isEqualTo(33);
    }

    @Test
    void aChangeWhoseAnswerIsLostFailsAndStillTakesEffect() {
        AclFeed feed = feed(store);
        store.loseAnswersOfCommits(1);

        assertThat(update(feed, Set.of(ORDERS), entries -> entries.add(entry("a"))))
                .containsKey(ORDERS);
        assertThat(feed.image().patterns()).containsExactly(ORDERS);
    }
}
