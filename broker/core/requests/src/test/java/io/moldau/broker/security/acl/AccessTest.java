package io.moldau.broker.security.acl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.moldau.config.AuthorizerConfig;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.security.Principal;
import io.moldau.protocol.security.acl.AclEntry;
import io.moldau.protocol.security.acl.AclOperation;
import io.moldau.protocol.security.acl.PatternType;
import io.moldau.protocol.security.acl.PermissionType;
import io.moldau.protocol.security.acl.ResourcePattern;
import io.moldau.protocol.security.acl.ResourceType;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** Decisions and their audit log. AuthorizerOracleIT compares many more with Kafka's. */
class AccessTest {

    /** ACLs such as {@code ALLOW User:alice * READ LITERAL t}, on topics, separated by semicolons. */
    private static AclImage image(String acls) {
        AclImage image = new AclImage(new AuthorizerConfig(true, Set.of("User:root"), false));
        for (String acl : acls.split("; ", -1)) {
            String[] words = acl.split(" ", -1);
            image = image.with(
                    new ResourcePattern(ResourceType.TOPIC, words[5], PatternType.valueOf(words[4])),
                    List.of(new AclEntry(
                            words[1], words[2], AclOperation.valueOf(words[3]), PermissionType.valueOf(words[0]))));
        }
        return image;
    }

    @ParameterizedTest
    @CsvSource({
        "true, true, ALLOW User:alice * WRITE LITERAL orders",
        "false, true, ALLOW User:alice * WRITE LITERAL order",
        "false, true, ALLOW User:alice * WRITE PREFIXED *",
        "false, false, ALLOW User:bob * ALL LITERAL *",
        "false, false, ALLOW User:alice 10.0.0.2 ALL LITERAL *",
        "true, false, ALLOW User:* 10.0.0.1 READ PREFIXED o; DENY User:* * ALL PREFIXED orb",
        "true, false, ALLOW User:alice * ALL LITERAL orders; DENY User:alice * WRITE LITERAL *",
        "false, false, ALLOW User:alice * ALL PREFIXED orders; DENY User:* * ALL PREFIXED o",
        "false, true, ALLOW User:alice * ALL LITERAL *; DENY User:* * ALL PREFIXED o",
    })
    void decides(boolean describesOrders, boolean writesAnyTopic, String acls) {
        AclImage image = image(acls);

        assertThat(image.decide("User:alice", "10.0.0.1", AclOperation.DESCRIBE, ResourceType.TOPIC, "orders")
                        .isAllowed())
                .isEqualTo(describesOrders);
        assertThat(image.allowsAny("User:alice", "10.0.0.1", AclOperation.WRITE, ResourceType.TOPIC))
                .isEqualTo(writesAnyTopic);
        assertThat(image.decide("User:root", "10.0.0.1", AclOperation.READ, ResourceType.TOPIC, "orders")
                        .isAllowed())
                .isTrue();
    }

    private static Access access() {
        return Access.of(
                image("ALLOW User:* * READ LITERAL t"),
                Principal.user("e\nve"),
                InetAddress.getLoopbackAddress(),
                ApiKey.FETCH);
    }

    private static List<String> audited(Level level, Runnable decisions) {
        Logger logger = (Logger) LoggerFactory.getLogger(Access.LOGGER);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        logger.setLevel(level);
        try {
            decisions.run();
        } finally {
            logger.detachAppender(log);
            logger.setLevel(null);
        }
        return log.list.stream().map(Object::toString).toList();
    }

    @Test
    void oneRequestCannotFloodTheAuditLog() {
        List<Integer> topics = IntStream.range(0, 1_000).boxed().toList();

        List<String> lines = audited(
                Level.INFO,
                () -> assertThat(access().denied(Permission.READ_TOPIC, topics, Object::toString))
                        .hasSameSizeAs(topics));

        assertThat(lines)
                .hasSize(Access.MAX_LOGGED_DENIALS + 1)
                .last()
                .asString()
                .contains("further denials");
    }

    @Test
    void auditsInKafkasFormatAndEscapesNames() {
        List<String> lines = audited(Level.DEBUG, () -> {
            assertThat(access().denied(Permission.READ_TOPIC, List.of("t", "u\r", "u\r"), name -> name))
                    .containsExactly("u\r");
            assertThat(access().allowsQuietly(Permission.CLUSTER_ACTION)).isFalse();
        });

        String line = "[%s] Principal = User:e\\u000ave is %s Operation = Read from host = 127.0.0.1"
                + " on resource = Topic:LITERAL:%s for request = Fetch with resourceRefCount = 1";
        assertThat(lines)
                .containsExactly(line.formatted("DEBUG", "Allowed", "t"), line.formatted("INFO", "Denied", "u\\u000d"));
    }

    @Test
    void nothingIsCheckedOutsideOfTheTable() {
        assertThatThrownBy(() -> access().allows(Permission.WRITE_TOPIC, "t"))
                .isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> ApiPermissions.of(ApiKey.STREAMS_GROUP_HEARTBEAT))
                .hasMessageContaining("no row");
    }
}
