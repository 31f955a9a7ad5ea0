package io.moldau.compat;

import static io.moldau.process.AccessRules.allow;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConsumerGroupListing;
import org.apache.kafka.clients.admin.CreateDelegationTokenOptions;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeConsumerGroupsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.MemberToRemove;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** The requests of a user for a topic, a group and a transactional id of one name, and for the cluster, in order. */
final class UserRequests {
    private final List<AdminRequest> requests = new ArrayList<>();
    private final Map<String, Object> settings;
    private final String name;
    private final List<String> names;
    private final TopicPartition partition;
    private final Map<TopicPartition, OffsetAndMetadata> offsets;

    private UserRequests(Map<String, Object> settings, String name) {
        this.settings = settings;
        this.name = name;
        this.names = List.of(name);
        this.partition = new TopicPartition(name, 0);
        this.offsets = Map.of(partition, new OffsetAndMetadata(0));
    }

    /** Writes a record to the topic, and creates the group and the transactional id, as a super user. */
    static void prepare(Admin admin, Map<String, Object> settings, String name) throws Exception {
        UserRequests session = new UserRequests(settings, name);
        assertThat(session.produce(false)).isEqualTo("offset 0");
        admin.alterConsumerGroupOffsets(name, session.offsets).all().get();
        admin.fenceProducers(session.names).all().get();
    }

    static List<AdminRequest> all(Map<String, Object> settings, String name, Uuid topicId) {
        UserRequests session = new UserRequests(settings, name);
        session.records();
        session.groups();
        session.transactions();
        session.configs();
        session.cluster();
        session.security();
        session.topics(TopicCollection.ofTopicIds(List.of(topicId)));
        return session.requests;
    }

    private void records() {
        add("produce", admin -> produce(false));
        add("produce with idempotence", admin -> produce(true));
        add("consume", admin -> consume(false));
        add("consume in a group", admin -> consume(true));
        outcome(
                "list offsets",
                admin -> admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                        .all());
        outcome(
                "describe producers",
                admin -> admin.describeProducers(List.of(partition)).all());
        outcome(
                "delete records",
                admin -> admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(1)))
                        .all());
    }

    private void groups() {
        add(
                "list groups",
                admin -> sorted(admin.listConsumerGroups().all().get().stream().map(ConsumerGroupListing::groupId)));
        add(
                "describe a group",
                admin -> sorted(admin
                        .describeConsumerGroups(
                                names, new DescribeConsumerGroupsOptions().includeAuthorizedOperations(true))
                        .all()
                        .get()
                        .values()
                        .stream()
                        .flatMap(group -> group.authorizedOperations().stream())));
        add(
                "fetch all offsets",
                admin -> sorted(
                        admin.listConsumerGroupOffsets(name).partitionsToOffsetAndMetadata().get().keySet().stream()));
        outcome(
                "commit offsets",
                admin -> admin.alterConsumerGroupOffsets(name, offsets).all());
        outcome(
                "remove a member",
                admin -> admin.removeMembersFromConsumerGroup(
                                name, new RemoveMembersFromConsumerGroupOptions(List.of(new MemberToRemove("absent"))))
                        .all());
        outcome(
                "delete a group",
                admin -> admin.deleteConsumerGroups(List.of(name + "-missing")).all());
        outcome(
                "delete offsets",
                admin -> admin.deleteConsumerGroupOffsets(name, Set.of(new TopicPartition(name, 7)))
                        .all());
    }

    private void transactions() {
        add(
                "list transactions",
                admin ->
                        sorted(admin.listTransactions().all().get().stream().map(TransactionListing::transactionalId)));
        outcome(
                "describe a transaction",
                admin -> admin.describeTransactions(names).all());
        outcome("fence producers", admin -> admin.fenceProducers(names).all());
        add("a transaction with a record", admin -> transact(false));
        add("a transaction with offsets", admin -> transact(true));
        outcome(
                "write a marker",
                admin -> admin.abortTransaction(new AbortTransactionSpec(partition, 1_000_000, (short) 0, 0))
                        .all());
    }

    private void configs() {
        config(new ConfigResource(ConfigResource.Type.TOPIC, name), "retention.ms", "86400000");
        config(new ConfigResource(ConfigResource.Type.TOPIC, name + "-missing"), "retention.ms", "86400000");
        config(new ConfigResource(ConfigResource.Type.BROKER, "1"), "log.retention.ms", "86400000");
        config(new ConfigResource(ConfigResource.Type.BROKER_LOGGER, "1"), "no.such.logger", "LOUD");
    }

    private void config(ConfigResource resource, String key, String value) {
        var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        outcome(
                "describe " + resource,
                admin -> admin.describeConfigs(List.of(resource)).all());
        outcome(
                "alter " + resource,
                admin -> admin.incrementalAlterConfigs(Map.of(resource, List.of(change)))
                        .all());
    }

    private void cluster() {
        add(
                "describe the cluster",
                admin -> sorted(admin
                        .describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true))
                        .authorizedOperations()
                        .get()
                        .stream()));
        outcome(
                "describe log directories",
                admin -> admin.describeLogDirs(List.of(1)).allDescriptions());

        outcome(
                "elect leaders",
                admin -> admin.electLeaders(ElectionType.PREFERRED, Set.of(partition))
                        .all());
        outcome(
                "list reassignments",
                admin -> admin.listPartitionReassignments().reassignments());
        outcome(
                "cancel a reassignment",
                admin -> admin.alterPartitionReassignments(Map.of(partition, Optional.empty()))
                        .all());
    }

    private void security() {
        AclBinding acl = allow("other", AclOperation.READ, ResourceType.TOPIC, name);
        outcome("describe ACLs", admin -> admin.describeAcls(acl.toFilter()).values());
        outcome("create an ACL", admin -> admin.createAcls(List.of(acl)).all());
        outcome(
                "delete an ACL",
                admin -> admin.deleteAcls(List.of(acl.toFilter())).all());
        var quota = new ClientQuotaAlteration(
                new ClientQuotaEntity(Map.of("user", "other")),
                List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e6)));
        outcome(
                "describe quotas",
                admin -> admin.describeClientQuotas(ClientQuotaFilter.all()).entities());
        outcome(
                "alter a quota",
                admin -> admin.alterClientQuotas(List.of(quota)).all());
        outcome("describe users", admin -> admin.describeUserScramCredentials().all());
        outcome(
                "delete a user",
                admin -> admin.alterUserScramCredentials(
                                List.of(new UserScramCredentialDeletion("other", ScramMechanism.SCRAM_SHA_256)))
                        .all());
        outcome("create a token", admin -> admin.createDelegationToken().delegationToken());
        outcome(
                "create a token for another user",
                admin -> admin.createDelegationToken(
                                new CreateDelegationTokenOptions().owner(new KafkaPrincipal("User", "other")))
                        .delegationToken());
        add(
                "describe tokens",
                admin -> sorted(admin.describeDelegationToken().delegationTokens().get().stream()
                        .map(token -> token.tokenInfo().owner())));
    }

    private void topics(TopicCollection byId) {
        List<String> missing = List.of(name + "-missing");
        String created = name + "-new";
        add("list topics", admin -> sorted(admin.listTopics().names().get().stream()));
        add(
                "describe a topic",
                admin -> sorted(admin
                        .describeTopics(names, new DescribeTopicsOptions().includeAuthorizedOperations(true))
                        .allTopicNames()
                        .get()
                        .values()
                        .stream()
                        .flatMap(topic -> topic.authorizedOperations().stream())));
        outcome("describe a topic by id", admin -> admin.describeTopics(byId).allTopicIds());
        outcome(
                "describe a missing topic",
                admin -> admin.describeTopics(missing).allTopicNames());
        outcome(
                "create a topic that exists",
                admin -> admin.createTopics(List.of(new NewTopic(name, 1, (short) 1)))
                        .all());
        outcome(
                "the configs of a new topic",
                admin -> admin.createTopics(List.of(new NewTopic(created, 1, (short) 1)))
                        .config(created));
        outcome(
                "create a topic without its ACL",
                admin -> admin.createTopics(List.of(new NewTopic("other-" + name, 1, (short) 1)))
                        .all());
        outcome(
                "add a partition",
                admin -> admin.createPartitions(Map.of(name, NewPartitions.increaseTo(2)))
                        .all());
        outcome("delete a missing topic", admin -> admin.deleteTopics(missing).all());
        outcome("delete a topic", admin -> admin.deleteTopics(List.of(created)).all());
        outcome("delete a topic by id", admin -> admin.deleteTopics(byId).all());
    }

    private String produce(boolean isIdempotent) throws InterruptedException {
        try (var producer = producer("enable.idempotence", isIdempotent)) {
            producer.partitionsFor(name); // otherwise either of two errors may come first
            return "offset "
                    + producer.send(new ProducerRecord<>(name, "value")).get().offset();
        } catch (ExecutionException | KafkaException e) {
            return rootCause(e);
        }
    }

    private String transact(boolean hasOffsets) throws InterruptedException {
        var producer = producer("transactional.id", name);
        try {
            producer.initTransactions();
            producer.beginTransaction();
            if (hasOffsets) {
                producer.sendOffsetsToTransaction(offsets, new ConsumerGroupMetadata(name));
            } else {
                producer.send(new ProducerRecord<>(name, "value")).get();
            }
            producer.commitTransaction();
            return "committed";
        } catch (ExecutionException | KafkaException e) {
            return rootCause(e);
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    private KafkaProducer<String, String> producer(String key, Object value) {
        return KafkaClients.of(settings).with(key, value).producer();
    }

    private String consume(boolean isMember) {
        Map<String, Object> all = new HashMap<>(settings);
        all.putAll(Map.of("auto.offset.reset", "earliest", "enable.auto.commit", false, "fetch.max.wait.ms", 10));
        if (isMember) {
            all.put("group.id", name);
        }
        try (var consumer = KafkaClients.of(all).consumer()) {
            consumer.partitionsFor(name); // otherwise either of two errors may come first
            if (isMember) {
                consumer.subscribe(names);
            } else {
                consumer.assign(List.of(partition));
            }
            return consumer.poll(Limits.HANG).count() + " records";
        }
    }

    /** A producer wraps an error or not, depending on when it arrives. */
    private static String rootCause(Throwable error) {
        return error.getCause() == null ? AdminRequest.nameOf(error) : rootCause(error.getCause());
    }

    private static String sorted(Stream<?> values) {
        return values.map(String::valueOf).sorted().toList().toString();
    }

    private void add(String request, AdminRequest.Call call) {
        requests.add(new AdminRequest(request, call, null));
    }

    private void outcome(String request, AdminRequest.Outcome outcome) {
        requests.add(AdminRequest.outcome(request, outcome));
    }
}
