package io.moldau.controller.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.TopicConfig;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.store.ConfigChangeNode;
import io.moldau.controller.store.ConfigNode;
import io.moldau.controller.store.ConfigWriter;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreFixture;
import io.moldau.controller.store.StoreOp;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Settings are read at the start of a session and followed. */
class ConfigFeedTest extends StoreFixture {

    private void change(ConfigEntity entity, Map<String, String> config) {
        Outcome<Map<String, String>> changed =
                ask(done -> new ConfigWriter(other).change(entity, before -> config, done));
        assertThat(changed.value()).isEqualTo(config);
    }

    private Outcome<Boolean> start(ConfigFeed feed) {
        return ask(feed::start);
    }

    @Test
    void settingsAreReadAtTheStartAndFollowed() {
        ConfigEntity topic = ConfigEntity.topic("t");
        change(topic, Map.of("a", "1"));
        Map<ConfigEntity, Optional<Map<String, String>>> seen = new HashMap<>();
        ConfigFeed feed = new ConfigFeed(store, seen::put);
        assertThat(start(feed).isDone()).isTrue();
        assertThat(seen).containsEntry(topic, Optional.of(Map.of("a", "1")));

        change(topic, Map.of("a", "2"));
        scheduler.runReady();
        assertThat(seen).containsEntry(topic, Optional.of(Map.of("a", "2")));
        change(ConfigEntity.broker(4), Map.of("b", "1"));
        scheduler.runReady();
        assertThat(seen).containsEntry(ConfigEntity.broker(4), Optional.of(Map.of("b", "1")));
    }

    @Test
    void settingsOfClientsAreFollowedAndLeaveNoNodesBehind() {
        ConfigEntity user = ConfigEntity.user("CN=a b*/");
        ConfigEntity client = new ConfigEntity(user.kind(), user.name() + "/clients/app");
        change(client, Map.of("a", "1"));
        Map<ConfigEntity, Optional<Map<String, String>>> seen = new HashMap<>();
        start(new ConfigFeed(store, seen::put));
        assertThat(tree.paths()).contains("/config/users/CN%3Da%20b%2A%2F/clients/app");
        assertThat(seen).containsEntry(client, Optional.of(Map.of("a", "1")));

        change(user, Map.of("b", "2"));
        change(client, Map.of());
        scheduler.runReady();
        assertThat(seen)
                .containsEntry(user, Optional.of(Map.of("b", "2")))
                .doesNotContainEntry(client, Optional.of(Map.of("a", "1")));
        assertThat(tree.paths())
                .filteredOn(path -> path.startsWith("/config/users/"))
                .hasSize(1);

        change(user, Map.of());
        assertThat(tree.paths()).noneMatch(path -> path.startsWith("/config/users/"));
    }

    @Test
    void aChangeDuringAShortDisconnectionIsReadAfterTheReconnection() {
        ConfigEntity topic = ConfigEntity.topic("t");
        Map<ConfigEntity, Optional<Map<String, String>>> seen = new HashMap<>();
        ConfigFeed feed = new ConfigFeed(store, seen::put);
        start(feed);
        for (int step = 0; step < 6; step++) {
            Map<String, String> config = Map.of("a", Integer.toString(step));
            List<Outcome<Map<String, String>>> changed = new ArrayList<>();
            loop.call(() -> new ConfigWriter(other).change(topic, before -> config, changed::add));
            after(step, store::suspend);
            scheduler.runReady();
            assertThat(changed).hasSize(1);
            store.reconnect();
            loop.call(feed::resume);
            scheduler.runReady();
            assertThat(seen).as("step %d", step).containsEntry(topic, Optional.of(config));
        }
        change(topic, Map.of("a", "last"));
        scheduler.runReady();
        assertThat(seen).containsEntry(topic, Optional.of(Map.of("a", "last")));
    }

    /** Nothing else tells of the settings that a topic is created with. */
    @Test
    void unreadSettingsOfANewTopicAreReadAfterTheReconnection() {
        ConfigEntity topic = ConfigEntity.topic("t");
        Map<ConfigEntity, Optional<Map<String, String>>> seen = new HashMap<>();
        ConfigFeed feed = new ConfigFeed(store, seen::put);
        start(feed);
        write(other, StoreOp.create("/config/topics/t", ConfigNode.encode(Map.of("retention.ms", "-1"))));
        store.suspend();
        boolean[] ended = new boolean[1];
        loop.call(() -> feed.refresh(topic, outcome -> ended[0] = true));
        scheduler.runReady();
        assertThat(ended[0]).isTrue();

        store.reconnect();
        loop.call(feed::resume);
        scheduler.runReady();
        assertThat(seen).containsEntry(topic, Optional.of(Map.of("retention.ms", "-1")));
    }

    /** The store's client may report a lost request when the connection is back already. */
    @Test
    void readsThatFailAfterTheReconnectionAreRepeated() {
        ConfigEntity topic = ConfigEntity.topic("t");
        Map<ConfigEntity, Optional<Map<String, String>>> seen = new HashMap<>();
        ConfigFeed feed = new ConfigFeed(store, seen::put);
        start(feed);
        write(other, StoreOp.create("/config/topics/t", ConfigNode.encode(Map.of("retention.ms", "-1"))));
        store.suspend();
        loop.call(() -> feed.refresh(topic, outcome -> {}));
        store.reconnect();
        loop.call(feed::resume);
        assertThat(seen).doesNotContainKey(topic);
        scheduler.runReady();
        assertThat(seen).containsEntry(topic, Optional.of(Map.of("retention.ms", "-1")));
    }

    private void after(int steps, Runnable task) {
        loop.execute(() -> {
            if (steps == 0) {
                task.run();
            } else {
                after(steps - 1, task);
            }
        });
    }

    /** @param steps how long after the feed began, counted in steps of the loop */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8})
    void aChangeWhileAllSettingsAreReadIsNotLost(int steps) {
        for (int i = 0; i < 3_000; i++) {
            write(other, StoreOp.create("/config/topics/t" + i, ConfigNode.encode(Map.of("a", "1"))));
        }
        Map<ConfigEntity, Optional<Map<String, String>>> seen = new HashMap<>();
        ConfigFeed feed = new ConfigFeed(store, seen::put);
        loop.call(() -> feed.start(read -> {}));
        changeAfter(steps, ConfigEntity.topic("t0"), Map.of("a", "2"));
        scheduler.runReady();
        assertThat(seen).containsEntry(ConfigEntity.topic("t0"), Optional.of(Map.of("a", "2")));
    }

    private void changeAfter(int steps, ConfigEntity entity, Map<String, String> config) {
        after(steps, () -> new ConfigWriter(other).change(entity, before -> config, done -> {}));
    }

    @Test
    void settingsDeletedBetweenTwoSessionsAreReported() {
        ConfigEntity topic = ConfigEntity.topic("t");
        change(topic, Map.of("a", "1"));
        Map<ConfigEntity, Optional<Map<String, String>>> seen = new HashMap<>();
        ConfigFeed feed = new ConfigFeed(store, seen::put);
        start(feed);
        store.expire();
        write(other, new StoreOp.Delete("/config/topics/t", StoreOp.ANY_VERSION));
        store.reconnect();
        scheduler.runReady();
        start(feed);
        assertThat(seen).containsEntry(topic, Optional.empty());
    }

    /** A broker applies the result of its own write, which must not replace a later change that its feed has read. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4})
    void aRemovalDoesNotHideTheNextChange(int steps) {
        ConfigEntity client = new ConfigEntity(ConfigEntity.Kind.USERS, "alice/clients/app");
        change(client, Map.of("a", "1"));
        Map<ConfigEntity, Optional<Map<String, String>>> seen = new HashMap<>();
        start(new ConfigFeed(store, seen::put));
        List<Map<String, String>> results = new ArrayList<>();
        loop.call(() ->
                new ConfigWriter(store).change(client, before -> Map.of(), removed -> results.add(removed.value())));
        after(
                steps,
                () -> new ConfigWriter(store)
                        .change(client, before -> Map.of("a", "2"), set -> results.add(set.value())));
        scheduler.runReady();
        assertThat(results).containsExactly(Map.of(), Map.of("a", "2"));
        assertThat(seen).containsEntry(client, Optional.of(Map.of("a", "2")));
    }

    @Test
    void changesAreFollowedAfterAConnectionThatBreaksRepeatedly() {
        ConfigEntity user = ConfigEntity.user("alice");
        Map<ConfigEntity, Optional<Map<String, String>>> seen = new HashMap<>();
        ConfigFeed feed = new ConfigFeed(store, seen::put);
        start(feed);
        Runnable notify = () -> other.commit(List.of(ConfigChangeNode.notification(user)), done -> {});
        // Two listings fail one after the other, of which only the first was to set the watch.
        loop.call(notify);
        loop.execute(() -> {
            after(0, store::suspend);
            after(1, feed::resume);
            notify.run();
        });
        scheduler.runReady();
        store.reconnect();
        loop.call(feed::resume);
        scheduler.runReady();
        change(user, Map.of("a", "1"));
        assertThat(seen).containsEntry(user, Optional.of(Map.of("a", "1")));
    }

    /** The broker has applied its own write, but has lost its session before it read the notification. */
    @Test
    void settingsThatTheFeedNeverReadAreReportedAsDeleted() {
        ConfigEntity user = ConfigEntity.user("alice");
        Map<ConfigEntity, Optional<Map<String, String>>> seen = new HashMap<>();
        ConfigFeed feed = new ConfigFeed(store, seen::put);
        feed.track(user);
        start(feed);
        assertThat(seen).containsEntry(user, Optional.empty());
    }

    @Test
    void readersDeleteOldNotifications() {
        ConfigFeed feed = new ConfigFeed(store, (entity, config) -> {});
        start(feed);
        change(ConfigEntity.topic("t"), Map.of("a", "1"));
        scheduler.runReady();
        assertThat(tree.paths()).contains("/config/changes/config_change_0000000000");
        scheduler.advance(15 * 60 * 1_000 + 1);
        change(ConfigEntity.topic("t"), Map.of("a", "2"));
        scheduler.runReady();
        assertThat(tree.paths())
                .contains("/config/changes/config_change_0000000001")
                .doesNotContain("/config/changes/config_change_0000000000");
    }

    @Test
    void malformedNotificationsAreIgnoredAndMalformedSettingsAreUnconfirmed() {
        Map<ConfigEntity, Optional<Map<String, String>>> seen = new HashMap<>();
        ConfigFeed feed = new ConfigFeed(store, seen::put);
        write(other, StoreOp.create("/config/topics/bad", new byte[] {'?'}));
        assertThat(start(feed).isDone()).isTrue();
        write(
                other,
                new StoreOp.Create(
                        "/config/changes/config_change_", new byte[] {'?'}, StoreOp.Lifetime.PERSISTENT_SEQUENTIAL));
        change(ConfigEntity.topic("t"), Map.of("a", "1"));
        scheduler.runReady();
        assertThat(seen)
                .containsOnlyKeys(ConfigEntity.topic("t"), ConfigEntity.topic("bad"))
                .containsEntry(ConfigEntity.topic("bad"), Optional.of(Map.of(TopicConfig.UNCONFIRMED, "true")));
    }

    @Test
    void notificationsOfBothVersionsAreFollowedPastBadOnes() {
        List<ConfigEntity> seen = new ArrayList<>();
        start(new ConfigFeed(store, (entity, config) -> seen.add(entity)));
        for (String json : List.of(
                "orders",
                "{'version':2}",
                "{'version':2,'entity_path':'topics/'}",
                "{'version':2,'entity_path':'topics/../changes'}",
                "{'version':2,'entity_path':'planets/mars'}",
                "{'version':1,'entity_type':'topics','entity_name':'old'}",
                "{'version':2,'entity_path':'topics/new'}")) {
            byte[] data = json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
            tree.commit(
                            List.of(new StoreOp.Create(
                                    "/config/changes/config_change_", data, StoreOp.Lifetime.PERSISTENT_SEQUENTIAL)),
                            tree.newSession())
                    .value();
        }
        scheduler.runReady();
        assertThat(seen).containsExactly(ConfigEntity.topic("old"), ConfigEntity.topic("new"));
    }

    @Test
    void aChangeStartsFromWhatIsKnownWhenItFindsTheNodeMissing() {
        AtomicReference<Map<String, String>> known = new AtomicReference<>(Map.of("of", "a deleted topic"));

        Outcome<Map<String, String>> changed = ask(done -> {
            new ConfigWriter(other).change(ConfigEntity.topic("t"), known::get, before -> before, done);
            known.set(Map.of());
        });

        assertThat(changed.value()).isEmpty();
    }
}
