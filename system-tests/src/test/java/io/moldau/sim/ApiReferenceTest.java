package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.ClientConfig;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ClientSoftware;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.GeneratedPage;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.ApiVersionsResponse;
import io.moldau.protocol.message.ApiVersionsResponse.ApiVersion;
import io.moldau.protocol.message.ProduceResponse;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import io.moldau.sim.runtime.SimClock;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.SimProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Generates the page of APIs from the answers of whole brokers, and from Kafka's own table. */
@ExtendWith(QuietLog.class)
class ApiReferenceTest {

    private static final String NONE = "–";
    private static final String BEGINNING = """
            # APIs and versions

            ApiReferenceTest [generates](../CONTRIBUTING.md#build-and-test) this page from the answers of a broker on ZooKeeper and of one on a quorum.
            `bin/kafka-broker-api-versions.sh --bootstrap-server HOST:PORT` asks yours. A request of another API or version closes its connection.

            ## Kafka's APIs

            The column of Kafka has the stable versions of Apache Kafka 3.9.2. Moldau's versions above those are Kafka 4.4's. Those of
            [transaction version 2](../operate/features.md#transaction-version-2) are always offered, the others
            [only while no older broker lives](../compatibility.md#apis-of-kafka-4).

            """;
    private static final String NEWER = """

            ## APIs of Kafka 4

            Kafka 3.9 has no stable version of these. They serve [share groups](../operate/queues.md), and are offered only while no older broker lives.

            """;

    private static final String OWN = """

            ## Moldau's own APIs

            Kafka has none of these. A broker lists them only to Moldau's own clients and brokers.

            """;

    @Test
    void thePageInTheRepositoryIsUpToDate() throws IOException {
        OneBroker onZooKeeper = new OneBroker(Map.of());
        OneBroker onQuorum = new OneBroker(SimQuorum.settings(1));
        Map<Short, ApiVersion> toAll = onZooKeeper.offer("other");
        Map<Short, ApiVersion> toAllOnQuorum = onQuorum.offer("other");
        Map<Short, ApiVersion> toOurs = onZooKeeper.offer(ClientSoftware.NAME);
        Map<Short, ApiVersion> served = onQuorum.offer(ClientSoftware.NAME);
        assertThat(served).containsAllEntriesOf(toOurs);

        StringBuilder page = new StringBuilder(BEGINNING);
        page.append(GeneratedPage.header("key", "API", "Moldau", "Kafka 3.9.2", "remarks"));
        for (ApiKeys api : ApiKeys.values()) {
            if (api.latestVersion(false) < api.oldestVersion()) {
                continue; // an experiment of Kafka, without a stable version
            }
            ApiVersion offered = served.remove(api.id);
            List<String> remarks = new ArrayList<>();
            String ours = NONE;
            if (offered != null) {
                int lowest = api == ApiKeys.PRODUCE ? onZooKeeper.lowestOfProduce() : offered.minVersion();
                ours = range(lowest, offered.maxVersion());
                if (lowest > offered.minVersion()) {
                    remarks.add("listed from %d, so that librdkafka compresses; versions below %d get an error"
                            .formatted(offered.minVersion(), lowest));
                }
                if (!toAll.containsKey(api.id) && toAllOnQuorum.containsKey(api.id)) {
                    remarks.add("listed to Kafka's clients only on a quorum");
                }
                if (api == ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS || api == ApiKeys.PUSH_TELEMETRY) {
                    remarks.add("only with [telemetry](../operate/telemetry.md)");
                }
                remarks.addAll(use(Objects.requireNonNull(ApiKey.byId(api.id))));
            }
            if (!api.inScope(ListenerType.ZK_BROKER)) {
                remarks.add("Kafka does not offer it with ZooKeeper");
            }
            page.append(GeneratedPage.row(
                    Short.toString(api.id),
                    api.name,
                    ours,
                    range(api.oldestVersion(), api.latestVersion(false)),
                    String.join("; ", remarks)));
        }

        page.append(NEWER).append(GeneratedPage.header("key", "API", "versions"));
        for (ApiKey api : ApiKey.values()) {
            ApiVersion offered = api.isOwn() ? null : served.remove(api.id());
            if (offered != null) {
                page.append(GeneratedPage.row(
                        Short.toString(api.id()), api.apiName(), range(offered.minVersion(), offered.maxVersion())));
            }
        }

        page.append(OWN).append(GeneratedPage.header("key", "API", "versions", "remarks"));
        served.forEach((id, offered) -> {
            ApiKey api = Objects.requireNonNull(ApiKey.byId(id));
            assertThat(api.isOwn()).as(api.apiName()).isTrue();
            assertThat(toAllOnQuorum).doesNotContainKey(id);
            List<String> remarks = new ArrayList<>(use(api));
            if (!toOurs.containsKey(id)) {
                remarks.add("only on a quorum");
            }
            page.append(GeneratedPage.row(
                    id.toString(),
                    api.apiName(),
                    range(offered.minVersion(), offered.maxVersion()),
                    String.join("; ", remarks)));
        });
        GeneratedPage.check(Path.of("../docs/reference/apis.md"), page.toString());
    }

    private static List<String> use(ApiKey api) {
        List<String> remarks = new ArrayList<>();
        IntStream.rangeClosed(api.lowestVersion(), api.highestVersion())
                .filter(api::isBetweenBrokers)
                .findFirst()
                .ifPresent(first ->
                        remarks.add("between brokers" + (first > api.lowestVersion() ? " from version " + first : "")));
        if (api.needsBrokerListener()) {
            remarks.add("only on the inter-broker listener");
        }
        return remarks;
    }

    private static String range(int lowest, int highest) {
        return lowest == highest ? Integer.toString(lowest) : lowest + "–" + highest;
    }

    /** A cluster of one broker, and a client of it. */
    private static final class OneBroker {
        private static final int TIMEOUT_MS = 30_000;

        private final World world = new World(1);
        private final SimLoop loop;
        private final ClusterClient client;

        OneBroker(Map<String, String> settings) {
            Map<String, String> all = new TreeMap<>(settings);
            all.put("moldau.telemetry.enable", "true");
            world.addBrokers(1, all);
            world.runUntil(() -> world.broker(1).broker() != null, TIMEOUT_MS, "the broker serves");
            SimProcess process = new SimProcess("client", world.timeline(), new SimClock(world.timeline()));
            loop = process.loop("client");
            client = new ClusterClient(
                    ClientConfig.of(Map.of("bootstrap.servers", world.bootstrap())),
                    false,
                    world.network().transport("client", process, List.of(loop)),
                    loop,
                    process.clock(),
                    process.newChance());
        }

        Map<Short, ApiVersion> offer(String software) {
            Map<Short, ApiVersion> offer = new TreeMap<>();
            ask(ApiKey.API_VERSIONS, 3, "clientSoftwareName=" + software, ApiVersionsResponse.class)
                    .apiKeys()
                    .forEach(api -> offer.put(api.apiKey(), api));
            return offer;
        }

        /** A broker lists more versions of Produce than it accepts. */
        int lowestOfProduce() {
            return IntStream.rangeClosed(0, ApiKey.PRODUCE.highestVersion())
                    .filter(version -> ask(ApiKey.PRODUCE, version, "transactionalId=null", ProduceResponse.class)
                                    .responses()
                                    .get(0)
                                    .partitionResponses()
                                    .get(0)
                                    .errorCode()
                            == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code())
                    .findFirst()
                    .orElseThrow();
        }

        private <R extends ApiMessage> R ask(ApiKey api, int version, String settings, Class<R> type) {
            List<Object> answers = new ArrayList<>();
            Call<R> call = Call.of(SampleRequest.of(api, version, settings), type, TIMEOUT_MS, new RpcCallback<>() {
                @Override
                public void onResponse(R response, int answered) {
                    answers.add(response);
                }

                @Override
                public void onFailure(RpcFailure failure) {
                    answers.add(failure);
                }
            });
            loop.execute(() -> client.sendToAny(call.withVersions(version, version)));
            world.runUntil(() -> !answers.isEmpty(), 2 * TIMEOUT_MS, api);
            assertThat(answers.get(0)).isInstanceOf(type);
            return type.cast(answers.get(0));
        }
    }
}
