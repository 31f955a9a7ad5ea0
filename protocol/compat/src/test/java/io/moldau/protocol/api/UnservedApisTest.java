package io.moldau.protocol.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The manual says which APIs of the newest Kafka a broker does not serve. */
class UnservedApisTest {
    private static final Path DOCS = Path.of("../../docs");

    /** A row of the page that ApiReferenceTest generates from brokers' answers: the key, and its highest version. */
    private static final Pattern SERVED = Pattern.compile("(?m)^\\| (\\d+) \\| \\w+ \\| (?:\\d+–)?(\\d+) \\|");

    private static final List<String> KRAFT = List.of(
            "Vote",
            "BeginQuorumEpoch",
            "EndQuorumEpoch",
            "FetchSnapshot",
            "BrokerRegistration",
            "BrokerHeartbeat",
            "UnregisterBroker",
            "ControllerRegistration",
            "UnregisterController",
            "AssignReplicasToDirs",
            "AddRaftVoter",
            "RemoveRaftVoter",
            "UpdateRaftVoter");
    private static final List<String> STREAMS_GROUPS =
            List.of("StreamsGroupHeartbeat", "StreamsGroupDescribe", "StreamsGroupTopologyDescriptionUpdate");
    private static final List<String> SHARE_COORDINATOR = List.of(
            "InitializeShareGroupState",
            "ReadShareGroupState",
            "WriteShareGroupState",
            "DeleteShareGroupState",
            "ReadShareGroupStateSummary");

    @Test
    void aBrokerLacksOnlyWhatTheManualNames() throws IOException, ReflectiveOperationException {
        Map<Short, Integer> served = SERVED.matcher(Files.readString(DOCS.resolve("reference/apis.md")))
                .results()
                .collect(
                        Collectors.toMap(row -> Short.parseShort(row.group(1)), row -> Integer.parseInt(row.group(2))));

        assertThat(lacking(served))
                .containsExactlyInAnyOrderElementsOf(Stream.of(KRAFT, STREAMS_GROUPS, SHARE_COORDINATOR)
                        .flatMap(List::stream)
                        .toList());
        assertThat(Files.readString(DOCS.resolve("compatibility.md")))
                .containsIgnoringWhitespaces(
                        "of Kafka 4.4, except those of KRaft, Streams groups and the share coordinator.");
    }

    /** The APIs whose highest stable version is not served. Compares keys, because Kafka 4 has renamed an API. */
    private static List<String> lacking(Map<Short, Integer> served) throws IOException, ReflectiveOperationException {
        URL[] jar = {Path.of("target/oracle/kafka-clients-newer.jar").toUri().toURL()};
        try (var loader = new URLClassLoader(jar, ClassLoader.getPlatformClassLoader())) {
            Class<?> type = loader.loadClass("org.apache.kafka.common.message.ApiMessageType");
            var highest = type.getMethod("highestSupportedVersion", boolean.class);
            List<String> lacking = new ArrayList<>();
            for (Object api : type.getEnumConstants()) {
                Short key = (Short) type.getMethod("apiKey").invoke(api);
                if (served.getOrDefault(key, -1) < (Short) highest.invoke(api, false)) {
                    lacking.add((String) type.getField("name").get(api));
                }
            }
            return lacking;
        }
    }
}
