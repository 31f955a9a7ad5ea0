package io.moldau.protocol.security.acl;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A filter that selects too much deletes ACLs that the operator wants to keep. */
class AclFilterTest {
    private static final ResourcePattern ORDERS = topic("orders", PatternType.LITERAL);
    private static final ResourcePattern PREFIX = topic("ord", PatternType.PREFIXED);
    private static final ResourcePattern ANY_TOPIC = topic("*", PatternType.LITERAL);
    private static final ResourcePattern GROUP = new ResourcePattern(ResourceType.GROUP, "orders", PatternType.LITERAL);
    private static final AclEntry READS = new AclEntry("User:a", "10.0.0.1", AclOperation.READ, PermissionType.ALLOW);

    /** Each differs from the first in one field. */
    private static final List<AclBinding> ACLS = List.of(
            new AclBinding(ORDERS, READS),
            new AclBinding(ANY_TOPIC, READS),
            new AclBinding(GROUP, READS),
            new AclBinding(topic("orders", PatternType.PREFIXED), READS),
            new AclBinding(ORDERS, new AclEntry("User:*", "10.0.0.1", AclOperation.READ, PermissionType.ALLOW)),
            new AclBinding(ORDERS, new AclEntry("User:a", "*", AclOperation.READ, PermissionType.ALLOW)),
            new AclBinding(ORDERS, new AclEntry("User:a", "10.0.0.1", AclOperation.ALL, PermissionType.ALLOW)),
            new AclBinding(ORDERS, new AclEntry("User:a", "10.0.0.1", AclOperation.READ, PermissionType.DENY)));

    private static ResourcePattern topic(String name, PatternType type) {
        return new ResourcePattern(ResourceType.TOPIC, name, type);
    }

    @Test
    void aWildcardMatchesOnlyItself() {
        for (AclBinding acl : ACLS) {
            assertThat(ACLS.stream().filter(AclFilter.of(acl)::matches)).containsExactly(acl);
        }
    }

    @Test
    void aMissingFieldMatchesEveryValue() {
        assertThat(ACLS).allMatch(AclFilter.ALL::matches);
    }

    @Test
    void matchSelectsThePatternsThatApplyToAResource() {
        AclFilter filter = AclFilter.of(topic("orders", PatternType.MATCH));

        assertThat(Stream.of(ORDERS, PREFIX, ANY_TOPIC, GROUP, topic("ord", PatternType.LITERAL))
                        .filter(filter::matches))
                .containsExactly(ORDERS, PREFIX, ANY_TOPIC);
    }
}
