package io.moldau.broker.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.network.DeprecatedRequests.Kind;
import io.moldau.broker.network.DeprecatedRequests.Software;
import io.moldau.protocol.api.ApiKey;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class DeprecatedRequestsTest {

    private final DeprecatedRequests requests = new DeprecatedRequests();

    @Test
    void theSameVersionsAreDeprecatedAsInKafka() {
        for (ApiKey api : ApiKey.values()) {
            if (ApiKeys.hasId(api.id())) {
                for (short version = api.lowestVersion(); version <= api.highestVersion(); version++) {
                    assertThat(DeprecatedRequests.isDeprecated(api, version))
                            .as("%s %s", api, version)
                            .isEqualTo(ApiKeys.forId(api.id()).isVersionDeprecated(version));
                }
            }
        }
    }

    @Test
    void countsEachSoftwareByItself() {
        Software old = Software.of("sarama", "1.2");
        requests.count(ApiKey.FETCH, 3, old);
        requests.count(ApiKey.FETCH, 3, old);
        requests.count(ApiKey.FETCH, 4, old);
        requests.count(ApiKey.FETCH, 3, Software.of("a\nb", ""));

        assertThat(requests.counts()).hasSize(2);
        assertThat(requests.counts().get(new Kind(ApiKey.FETCH, 3, old))).hasValue(2);
        assertThat(requests.counts().get(new Kind(ApiKey.FETCH, 3, Software.UNKNOWN)))
                .hasValue(1);
    }

    @Test
    void aClientThatRenamesItselfUsesBoundedMemory() {
        for (int i = 0; i < 1_000; i++) {
            requests.count(ApiKey.FETCH, 3, Software.of("client-" + i, "1"));
        }

        assertThat(requests.counts()).hasSizeLessThanOrEqualTo(101);
        assertThat(requests.counts().values().stream()
                        .mapToLong(count -> count.get())
                        .sum())
                .isEqualTo(1_000);
    }
}
