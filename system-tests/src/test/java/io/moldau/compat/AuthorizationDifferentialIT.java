package io.moldau.compat;

import static io.moldau.process.AccessRules.allow;
import static io.moldau.process.AccessRules.deny;
import static io.moldau.process.SecuredListeners.login;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.SecuredListeners;
import io.moldau.process.SecuredListeners.Listener;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Apache Kafka 3.9.2 and the broker under test allow and deny the same requests of users who lack permissions. */
@Tag("chaos")
class AuthorizationDifferentialIT {
    private static final List<ResourceType> TYPES =
            List.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID, ResourceType.CLUSTER);
    private static final Map<String, List<AclBinding>> USERS = users();
    private static final SecuredListeners LISTENERS =
            new SecuredListeners(USERS.keySet().toArray(String[]::new));

    @RegisterExtension
    static final BrokerFixture KAFKA = BrokerFixture.of(BrokerKind.KAFKA, LISTENERS::configure);

    @RegisterExtension
    static final BrokerFixture TESTED = BrokerFixture.underTest(LISTENERS::configure);

    /** Users with no permission, with one operation, with all but one, and with all but those on one resource type. */
    private static Map<String, List<AclBinding>> users() {
        List<AclBinding> acls = new ArrayList<>();
        for (ResourceType type : TYPES) {
            for (AclOperation operation : EnumSet.range(AclOperation.ALL, AclOperation.IDEMPOTENT_WRITE)) {
                String only = "only-" + operation;
                String except = "except-" + operation;
                acls.add(allow(only, operation, type, resources(only, type)));
                acls.add(allow(except, AclOperation.ALL, type, resources(except, type)));
                acls.add(deny(except, operation, type, resources(except, type)));
            }
            TYPES.stream()
                    .filter(other -> other != type)
                    .map(other -> "no-" + other)
                    .forEach(user -> acls.add(allow(user, AclOperation.ALL, type, resources(user, type))));
        }
        Map<String, List<AclBinding>> users = new TreeMap<>(Map.of("none", List.of()));
        users.putAll(acls.stream()
                .collect(Collectors.groupingBy(acl -> acl.entry().principal().substring("User:".length()))));
        return users;
    }

    private static String resources(String user, ResourceType type) {
        return type == ResourceType.CLUSTER ? "kafka-cluster" : user + "-*";
    }

    @TestFactory
    Stream<DynamicTest> answersAreTheSame() {
        return USERS.entrySet().stream()
                .map(user -> DynamicTest.dynamicTest(user.getKey(), () -> {
                    List<String> expected = answers(KAFKA.broker(), user.getKey(), user.getValue());
                    List<String> answers = answers(TESTED.broker(), user.getKey(), user.getValue());

                    assertThat(IntStream.range(0, expected.size())
                                    .filter(i -> !answers.get(i).equals(expected.get(i)))
                                    .mapToObj(i -> "Kafka: " + expected.get(i) + "; tested: " + answers.get(i)))
                            .isEmpty();
                }));
    }

    private static List<String> answers(BrokerProcess broker, String user, List<AclBinding> acls) throws Exception {
        String name = user + "-own";
        Uuid topicId;
        try (Admin admin = LISTENERS.admin(broker)) {
            admin.createAcls(acls).all().get();
            topicId = admin.createTopics(List.of(new NewTopic(name, 1, (short) 1)))
                    .topicId(name)
                    .get();
            UserRequests.prepare(admin, settings(broker, SecuredListeners.ADMIN), name);
        }
        List<String> answers = new ArrayList<>();
        try (Admin admin = Admin.create(settings(broker, user))) {
            for (AdminRequest request : UserRequests.all(settings(broker, user), name, topicId)) {
                answers.add(request + ": " + request.answer(admin));
            }
        }
        Files.write(broker.directory().resolve(user + ".answers"), answers);
        return answers;
    }

    private static Map<String, Object> settings(BrokerProcess broker, String user) {
        Map<String, Object> settings = LISTENERS.client(broker, Listener.SASL_PLAINTEXT, login("PLAIN", user));
        settings.put("retry.backoff.ms", 10);
        return settings;
    }
}
