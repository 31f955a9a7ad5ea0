package io.moldau.broker.api.configs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.moldau.broker.api.OneBroker;
import io.moldau.broker.api.ServedHandlers;
import io.moldau.broker.metadata.GroupConfigs;
import io.moldau.broker.metadata.NamedSettings;
import io.moldau.config.ConfigSource;
import io.moldau.controller.store.NamedSettingsNode;
import io.moldau.controller.store.StoreOp;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.DescribeConfigsRequest;
import io.moldau.protocol.message.DescribeConfigsRequest.DescribeConfigsResource;
import io.moldau.protocol.message.DescribeConfigsResponse;
import io.moldau.protocol.message.DescribeConfigsResponse.DescribeConfigsResourceResult;
import io.moldau.protocol.message.DescribeConfigsResponse.DescribeConfigsSynonym;
import io.moldau.protocol.message.IncrementalAlterConfigsRequest;
import io.moldau.protocol.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import io.moldau.protocol.message.IncrementalAlterConfigsRequest.AlterableConfig;
import io.moldau.protocol.message.IncrementalAlterConfigsResponse;
import io.moldau.protocol.message.IncrementalAlterConfigsResponse.AlterConfigsResourceResponse;
import io.moldau.protocol.message.ListConfigResourcesRequest;
import io.moldau.protocol.message.ListConfigResourcesResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The settings of groups and subscriptions: their rules, their nodes, and the list of resources. */
class GroupAndClientConfigsTest {

    private static final byte GROUP = 32;
    private static final byte SUBSCRIPTION = 16;
    private static final String SESSION = "consumer.session.timeout.ms";
    private static final String HEARTBEAT = "consumer.heartbeat.interval.ms";

    private final OneBroker broker = new OneBroker(Map.of("group.consumer.max.heartbeat.interval.ms", "50000"));
    private final NamedSettings groups = follow(NamedSettingsNode.GROUPS);

    /** As another broker has them. */
    private final NamedSettings elsewhere = follow(NamedSettingsNode.GROUPS);

    private final GroupConfigs inForce = new GroupConfigs(broker.config.settings(), elsewhere);
    private boolean isKnownToAll = true;
    private final ServedHandlers served =
            serve(new GroupAndClientConfigs(groups, follow(NamedSettingsNode.SUBSCRIPTIONS), () -> isKnownToAll));

    private NamedSettings follow(NamedSettingsNode node) {
        NamedSettings settings = new NamedSettings(broker.store, node);
        broker.loop.call(settings::resume);
        broker.scheduler.runReady();
        return settings;
    }

    private ServedHandlers serve(GroupAndClientConfigs named) {
        Loggers loggers = new Loggers(1, new FakeLogLevels(Map.of()));
        return new ServedHandlers(
                broker.scheduler,
                new IncrementalAlterConfigsHandler(broker.changesOf(named), loggers),
                new DescribeConfigsHandler(
                        broker.currentConfig, 1, broker.topicConfigs, broker.metadata, loggers, named),
                new ListConfigResourcesHandler(broker.metadata::image, named));
    }

    /** @param value null to delete the setting */
    private static AlterConfigsResource change(byte type, String name, String key, @Nullable String value) {
        return new AlterConfigsResource(
                type, name, List.of(new AlterableConfig(key, (byte) (value == null ? 1 : 0), value)));
    }

    private List<AlterConfigsResourceResponse> alter(List<AlterConfigsResource> changes, boolean validateOnly) {
        return served.ask(
                        new IncrementalAlterConfigsRequest(changes, validateOnly),
                        IncrementalAlterConfigsResponse.class)
                .response()
                .responses();
    }

    private ErrorCode set(byte type, String name, String key, @Nullable String value) {
        return ErrorCode.of(
                alter(List.of(change(type, name, key, value)), false).get(0).errorCode());
    }

    private List<DescribeConfigsResourceResult> describe(byte type, String name) {
        DescribeConfigsRequest request = DescribeConfigsRequest.builder()
                .resources(List.of(new DescribeConfigsResource(type, name, null)))
                .includeSynonyms(true)
                .build();
        return served.ask(request, DescribeConfigsResponse.class)
                .response()
                .results()
                .get(0)
                .configs();
    }

    private ListConfigResourcesResponse list(int version, Byte... types) {
        return served.ask(new ListConfigResourcesRequest(List.of(types)), version, ListConfigResourcesResponse.class)
                .response();
    }

    private void store(String json) {
        broker.loop.call(() -> broker.store.commit(
                List.of(StoreOp.set("/moldau/group_configs", json.getBytes(UTF_8), StoreOp.ANY_VERSION)),
                written -> assertThat(written.isDone()).isTrue()));
        broker.scheduler.runReady();
    }

    @ParameterizedTest
    @ValueSource(strings = {"g", "..", "a/b", "<default>", "\"\n\0 ž😀"})
    void aSettingReachesOtherBrokersWithoutANotification(String id) {
        assertThat(set(GROUP, id, SESSION, "50000")).isEqualTo(ErrorCode.NONE);
        assertThat(inForce.of(id).sessionTimeoutMs()).isEqualTo(50_000);
        assertThat(inForce.of("other").sessionTimeoutMs()).isEqualTo(45_000);
        assertThat(broker.tree.paths()).noneMatch(path -> path.startsWith("/config/changes/"));

        assertThat(set(GROUP, id, SESSION, null)).isEqualTo(ErrorCode.NONE);
        assertThat(inForce.of(id).sessionTimeoutMs()).isEqualTo(45_000);
        assertThat(list(1, GROUP).configResources()).isEmpty();
    }

    @Test
    void describesEachKeyWithItsSources() {
        set(GROUP, "g", SESSION, "50000");
        set(SUBSCRIPTION, "s", "metrics", "a, b");

        byte ofDefault = ConfigSource.DEFAULT_CONFIG.code();
        assertThat(describe(GROUP, "g"))
                .hasSize(16)
                .noneMatch(DescribeConfigsResourceResult::readOnly)
                .filteredOn(entry -> entry.name().equals(SESSION))
                .singleElement()
                .returns((byte) 8, DescribeConfigsResourceResult::configSource)
                .returns(
                        List.of(
                                new DescribeConfigsSynonym(SESSION, "50000", (byte) 8),
                                new DescribeConfigsSynonym("group." + SESSION, "45000", ofDefault)),
                        DescribeConfigsResourceResult::synonyms);
        assertThat(describe(SUBSCRIPTION, "s"))
                .extracting(DescribeConfigsResourceResult::value, DescribeConfigsResourceResult::configSource)
                .containsExactly(tuple("300000", ofDefault), tuple("", ofDefault), tuple("a,b", (byte) 7));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            32 | g  | consumer.session.timeout.ms     | 44999       | INVALID_CONFIG  | group.consumer.min.session.timeout.ms=45000
            32 | g  | consumer.assignment.interval.ms | 15001       | INVALID_CONFIG  | group.consumer.max.assignment.interval.ms=15000
            32 | g  | consumer.heartbeat.interval.ms  | 45000       | INVALID_CONFIG  | must be below consumer.session.timeout.ms
            32 | g  | consumer.heartbeat.interval.ms  | soon        | INVALID_CONFIG  | =soon
            32 | g  | share.isolation.level           | x           | INVALID_CONFIG  | read_committed or read_uncommitted
            32 | g  | streams.num.standby.replicas    | 1           | INVALID_CONFIG  | Streams groups
            32 | g  | retention.ms                    | 1           | INVALID_CONFIG  | no key retention.ms
            32 | '' | consumer.session.timeout.ms     | 50000       | INVALID_REQUEST | no name
            16 | s  | interval.ms                     | 99          | INVALID_REQUEST | 100
            16 | s  | interval.ms                     | soon        | INVALID_CONFIG  | =soon
            16 | s  | other                           | 1           | INVALID_REQUEST | no key other
            16 | s  | match                           | host=a      | INVALID_CONFIG  | client_source_address
            16 | s  | match                           | client_id=( | INVALID_CONFIG  | no regular expression
            """)
    void refusesWhatIsInvalid(byte type, String name, String key, String value, ErrorCode error, String reason) {
        AlterConfigsResourceResponse answer =
                alter(List.of(change(type, name, key, value)), false).get(0);

        assertThat(ErrorCode.of(answer.errorCode())).isEqualTo(error);
        assertThat(answer.errorMessage()).contains(reason);
        assertThat(list(1, type).configResources()).isEmpty();
    }

    @Test
    void storesNothingInADryRunOrBesideOlderBrokers() {
        assertThat(alter(List.of(change(GROUP, "g", SESSION, "50000")), true)
                        .get(0)
                        .errorCode())
                .isZero();
        isKnownToAll = false;
        assertThat(set(GROUP, "g", SESSION, "50000")).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(set(SUBSCRIPTION, "s", "metrics", "*")).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(broker.tree.paths()).noneMatch(path -> path.startsWith("/moldau/"));
    }

    @Test
    void changesThatRaceAreAllStored() {
        broker.loop.call(() -> IntStream.range(0, 20)
                .forEach(i -> (i % 2 == 0 ? groups : elsewhere)
                        .change(
                                "racing " + i,
                                none -> Map.of(SESSION, "50000"),
                                error -> assertThat(error).isEmpty())));
        List<AlterConfigsResource> many = IntStream.range(0, 150)
                .mapToObj(i -> change(GROUP, "g" + i, SESSION, "50000"))
                .toList();

        assertThat(alter(many, false)).allMatch(answer -> answer.errorCode() == 0);
        assertThat(elsewhere.all()).hasSize(170);
    }

    @Test
    void aFullNodeTakesNoMoreUntilAGroupLeaves() {
        String longId = "g".repeat(32_000);
        List<ErrorCode> errors = IntStream.range(0, 32)
                .mapToObj(i -> set(GROUP, longId + i, SESSION, "50000"))
                .toList();

        assertThat(errors.indexOf(ErrorCode.INVALID_CONFIG)).isEqualTo(31);
        assertThat(set(GROUP, longId + 0, SESSION, null)).isEqualTo(ErrorCode.NONE);
        assertThat(set(GROUP, longId + 31, SESSION, "50000")).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void readsVersion1WithinTheBoundsAndKeepsItAgainstWhatItCannotRead() {
        set(GROUP, "g", SESSION, "50000");
        assertThat(broker.tree.text("/moldau/group_configs"))
                .isEqualTo("{\"version\":1,\"configs\":{\"g\":{\"consumer.session.timeout.ms\":\"50000\"}}}");

        store("""
                {"version":1,"configs":{"g":{"consumer.session.timeout.ms":"99000",
                "consumer.heartbeat.interval.ms":"soon","share.isolation.level":"read_committed"}}}""");
        assertThat(inForce.of("g").heartbeatIntervalMs()).isEqualTo(5_000);
        store("{\"version\":2}");

        assertThat(inForce.of("g").sessionTimeoutMs()).isEqualTo(60_000);
        assertThat(set(GROUP, "h", HEARTBEAT, "6000")).isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR);
        assertThat(broker.tree.text("/moldau/group_configs")).isEqualTo("{\"version\":2}");
    }

    @Test
    void listsResourcesByType() {
        set(GROUP, "g", SESSION, "50000");
        set(SUBSCRIPTION, "s", "metrics", "*");

        assertThat(list(1).configResources())
                .extracting(each -> each.resourceType() + " " + each.resourceName())
                .containsExactly("32 g", "16 s", "8 1", "4 1");
        assertThat(list(0).configResources())
                .containsExactly(new ListConfigResourcesResponse.ConfigResource("s", SUBSCRIPTION));
        assertThat(list(1, GROUP, (byte) 3).errorCode()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION.code());
    }
}
