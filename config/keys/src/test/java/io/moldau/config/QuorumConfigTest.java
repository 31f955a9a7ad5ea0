package io.moldau.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuorumConfigTest {
    private static BrokerConfig with(String setting) {
        return BrokerConfig.of(
                new Properties(), List.of("broker.id=1", "quorum.voters=1@a:9092,2@[::1]:9093", setting));
    }

    @Test
    void votersReplaceTheEmbeddedZooKeeper() {
        BrokerConfig config = with("zookeeper.session.timeout.ms=9000");

        assertThat(config.quorum().voters())
                .isEqualTo(Map.of(1, new HostPort("a", 9092), 2, new HostPort("::1", 9093)));
        assertThat(config.sessionTimeoutMs()).isEqualTo(9000);
        assertThat(config.usesZooKeeper()).isFalse();
        assertThat(with("zookeeper.connect=z:2181").usesZooKeeper()).isTrue();
    }

    @Test
    void warnsOfARequestLimitThatTheLeaderMayExceed() {
        assertThat(with("socket.request.max.bytes=2000000").warnings())
                .anyMatch(line -> line.contains("entries of the quorum"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "quorum.voters=a:9092 | must be id@host:port",
                "quorum.voters=1@a | must be id@host:port",
                "quorum.voters=1@a:1,1@b:1 | the same id or address",
                "quorum.voters=1@a:1,2@a:1 | the same id or address",
                "broker.id=-1 | needs broker.id",
                "listeners=PLAINTEXT://:0 | a port other than 0",
                "authorizer.class.name=kafka.security.authorizer.AclAuthorizer | super.users"
            })
    void whatCannotWorkIsRefused(String setting, String problem) {
        assertThatThrownBy(() -> with(setting))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(problem);
    }
}
