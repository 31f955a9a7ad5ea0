package io.moldau.chaos.share;

import static io.moldau.chaos.share.WorkQueue.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.admin.ConfigResource;
import io.moldau.chaos.share.Deliveries.Letter;
import io.moldau.chaos.share.Deliveries.Place;
import io.moldau.chaos.share.WorkQueue.Client;
import io.moldau.controller.migration.StoreKind;
import io.moldau.process.AccessRules;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.MoldauCommand;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Dead letters for a topic on another broker, to which neither clients nor brokers may produce. */
@Tag("chaos")
class DeadLettersIT {
    private static final String LETTERS = "dlq.work";

    private static void configure(BrokerProcess broker) {
        ShareFailoverIT.withShareGroups(broker)
                .with("authorizer.class.name", "kafka.security.authorizer.AclAuthorizer")
                .with("allow.everyone.if.no.acl.found", "true")
                .with("errors.deadletterqueue.auto.create.topics.enable", "true");
    }

    @Test
    void lettersWaitUntilTheirTopicOptsIn() throws Exception {
        try (Cluster cluster = Cluster.start(StoreKind.ZOOKEEPER, "DeadLetters", DeadLettersIT::configure, 1, 2);
                var queue = new WorkQueue(Map.of("bootstrap.servers", cluster.bootstrap()), "g", "work");
                var producer = queue.producer(Map.of("enable.idempotence", false))) {
            queue.admin()
                    .createTopics(List.of(
                            new NewTopic("work", Map.of(0, List.of(1))), new NewTopic(LETTERS, Map.of(0, List.of(2)))))
                    .all()
                    .get();
            queue.admin()
                    .createAcls(List.of(
                            AccessRules.deny("ANONYMOUS", AclOperation.WRITE, ResourceType.TOPIC, "dlq.*"),
                            AccessRules.allow("ANONYMOUS", AclOperation.ALL, ResourceType.TOPIC, "dlq.*")))
                    .all()
                    .get();
            queue.configure(LETTERS, Map.of());
            queue.start("java", Client.JAVA_4_3, 0);
            producer.send(new ProducerRecord<>("work", "j 0")).get();

            AccessRules.eventually(() -> assertThat(MoldauCommand.run(cluster.bootstrap(), 1, "cluster", "health"))
                    .contains("group g from work-0 to dlq.work", WorkQueue.OPT_IN));
            assertThatThrownBy(() -> producer.send(new ProducerRecord<>(LETTERS, "forged"))
                            .get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
            assertThat(queue.read(LETTERS)).isEmpty();

            queue.set(ConfigResource.topic(LETTERS), Map.of(WorkQueue.OPT_IN, "true"));
            queue.awaitDrained(1);
            assertThat(queue.letters(LETTERS)).containsExactly(new Letter(new Place("work-0", 0), 1, true, "j 0"));
            AccessRules.eventually(() -> MoldauCommand.run(cluster.bootstrap(), 0, "cluster", "health"));

            // With an authorizer, a broker creates topics in another way.
            queue.configure("dlq.new", Map.of());
            await().until(() -> {
                producer.send(new ProducerRecord<>("work", "j 1")).get();
                return queue.admin().listTopics().names().get().contains("dlq.new");
            });
            AccessRules.eventually(() -> assertThat(queue.letters("dlq.new")).isNotEmpty());
        }
    }
}
