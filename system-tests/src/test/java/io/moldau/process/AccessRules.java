package io.moldau.process;

import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/** Users and ACLs, as Kafka's admin client creates them. */
public final class AccessRules {
    private AccessRules() {}

    /** Gives a user a SCRAM credential with the password of {@link SecuredListeners#password}. */
    public static void createUser(Admin admin, String mechanism, String user) throws Exception {
        var credential = new ScramCredentialInfo(ScramMechanism.fromMechanismName(mechanism), 4096);
        admin.alterUserScramCredentials(
                        List.of(new UserScramCredentialUpsertion(user, credential, SecuredListeners.password(user))))
                .all()
                .get();
    }

    /** Allows an operation from any host. A name that ends with an asterisk is a prefix. */
    public static AclBinding allow(String user, AclOperation operation, ResourceType type, String name) {
        return new AclBinding(
                pattern(type, name), new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }

    /** Denies an operation from any host. A name that ends with an asterisk is a prefix. */
    public static AclBinding deny(String user, AclOperation operation, ResourceType type, String name) {
        return new AclBinding(
                pattern(type, name), new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.DENY));
    }

    /** Repeats an assertion until it passes: the other brokers learn of a rule after the response to its creation. */
    public static void eventually(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(Limits.HANG)
                .pollDelay(Duration.ZERO)
                .ignoreExceptions()
                .untilAsserted(assertion);
    }

    private static ResourcePattern pattern(ResourceType type, String name) {
        return name.endsWith("*")
                ? new ResourcePattern(type, name.substring(0, name.length() - 1), PatternType.PREFIXED)
                : new ResourcePattern(type, name, PatternType.LITERAL);
    }
}
