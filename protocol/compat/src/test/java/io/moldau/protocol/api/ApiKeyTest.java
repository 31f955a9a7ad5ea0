package io.moldau.protocol.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class ApiKeyTest {

    /** Highest versions that Kafka 4 has added for transactions (KIP-890). */
    private static final Map<ApiKey, Integer> OF_TRANSACTION_VERSION_2 =
            Map.of(ApiKey.PRODUCE, 12, ApiKey.END_TXN, 5, ApiKey.WRITE_TXN_MARKERS, 2, ApiKey.TXN_OFFSET_COMMIT, 5);

    @Test
    void keysUpTo67AreThoseOfKafka39() {
        for (ApiKeys kafkas : ApiKeys.values()) {
            ApiKey key = ApiKey.byId(kafkas.id);
            if (key != null && kafkas.id < 68) {
                assertThat(key.apiName()).isEqualTo(kafkas.name);
                assertThat(key.lowestVersion()).isEqualTo(kafkas.oldestVersion());
                int latest = kafkas.latestVersion(true);
                assertThat(key.highestOlderVersion()).isEqualTo(OF_TRANSACTION_VERSION_2.getOrDefault(key, latest));
                assertThat(key.isFlexible(latest)).isEqualTo(kafkas.requestHeaderVersion((short) latest) >= 2);
            }
        }
    }

    @Test
    void everyApiOfClientsAndBrokersIsSupported() {
        List<Integer> expected = Stream.of(
                        range(0, 51),
                        range(55, 58),
                        range(60, 61),
                        range(65, 69),
                        range(71, 72),
                        range(74, 79),
                        range(88, 92),
                        range(1000, 1006),
                        range(1008, 1008),
                        range(1010, 1012),
                        range(1015, 1022),
                        range(1025, 1025),
                        range(1032, 1033),
                        range(1040, 1040),
                        range(1060, 1062),
                        range(1070, 1070),
                        range(1080, 1082),
                        range(1085, 1085),
                        range(1090, 1090),
                        range(1099, 1101),
                        range(1119, 1119))
                .flatMap(IntStream::boxed)
                .toList();
        assertThat(ApiKey.values()).extracting(key -> (int) key.id()).isEqualTo(expected);
    }

    /** Kafka's keys are below 1000, also those that are newer than the classes here. */
    @Test
    void ownApisHaveKeysFrom1000() {
        assertThat(ApiKey.values()).allMatch(key -> key.isOwn() == (key.id() >= 1000));
    }

    @Test
    void brokersSendEachOtherWhatKafkaCallsClusterActions() {
        for (ApiKeys kafkas : ApiKeys.values()) {
            ApiKey key = ApiKey.byId(kafkas.id);
            // Tools send the first two, and only a broker that migrates to KRaft sends Envelope.
            if (key != null
                    && key != ApiKey.DESCRIBE_QUORUM
                    && key != ApiKey.UPDATE_FEATURES
                    && key != ApiKey.ENVELOPE) {
                assertThat(key.isBetweenBrokers(key.lowestVersion()))
                        .as(key.apiName())
                        .isEqualTo(kafkas.clusterAction);
            }
        }
    }

    private static IntStream range(int first, int last) {
        return IntStream.rangeClosed(first, last);
    }
}
