package io.moldau.cli.preflight;

import io.moldau.admin.TopicDescription;
import io.moldau.cli.diagnosis.ZooKeeperNodes;
import io.moldau.cli.diagnosis.ZooKeeperReader;
import io.moldau.config.BrokerConfig;
import io.moldau.config.Feature;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.store.AclNode;
import io.moldau.controller.store.BrokerNode;
import io.moldau.controller.store.ClusterIdNode;
import io.moldau.controller.store.ConfigNode;
import io.moldau.controller.store.ControllerEpochNode;
import io.moldau.controller.store.ControllerNode;
import io.moldau.controller.store.MalformedNodeException;
import io.moldau.controller.store.MigrationNode;
import io.moldau.controller.store.PartitionStateNode;
import io.moldau.controller.store.ProducerIdBlockNode;
import io.moldau.controller.store.ReassignmentNode;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.controller.store.TokenNode;
import io.moldau.controller.store.TopicNode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.security.acl.PatternType;
import io.moldau.protocol.security.acl.ResourcePattern;
import io.moldau.protocol.security.acl.ResourceType;
import io.moldau.report.health.Check;
import io.moldau.report.health.Finding;
import io.moldau.report.health.Severity;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;

/** Whether the broker's ZooKeeper has its cluster, in nodes that a broker may read and change, and understands. */
record StoreChecks(Subject subject, Report report) {

    private static final String PREFERRED_ELECTION = "/admin/preferred_replica_election";
    private static final int CHANGE = Perms.WRITE | Perms.CREATE | Perms.DELETE;
    private static final String IDENTITY = "give the broker, and preflight, the identity of the other brokers: the JAAS"
            + " section Client in KAFKA_OPTS=-Djava.security.auth.login.config=FILE, or zookeeper.ssl.keystore.*";

    void examine(long nowMs) {
        ZooKeeperNodes nodes = subject.zooKeeper();
        BrokerConfig config = subject.file().config();
        if (!subject.isBackToKafka() && config != null && config.zooKeeper().embedded()) {
            report.obstacle(
                    "zookeeper_connect",
                    "zookeeper.connect is not set",
                    "Moldau would look for its metadata elsewhere than the Kafka brokers do",
                    "add the value with which the Kafka broker runs to "
                            + subject.file().path());
        }
        if (nodes == null) {
            return;
        }
        access(nodes);
        boolean isUnderstood = contents(nodes);
        if (isOfThisCluster(nodes) && isUnderstood && nodes.denied().isEmpty()) {
            pendingWork(nodes, nowMs);
        }
    }

    private boolean isOfThisCluster(ZooKeeperNodes nodes) {
        String connect = "zookeeper.connect=" + subject.file().value("zookeeper.connect");
        Optional<String> stored = subject.storedClusterId();
        LiveCluster cluster = subject.cluster();
        String running = cluster == null ? null : cluster.facts().cluster().id();
        Optional<String> retired = subject.decoded(StorePaths.MIGRATION, MigrationNode::decode)
                .filter(node -> node.phase() != MigrationNode.Phase.ACTIVE)
                .map(node -> node.phase().name());
        if (retired.isPresent()) {
            report.obstacle(
                    "migration",
                    connect + ": moldau migrate has marked this store as " + retired.get(),
                    "the metadata of the cluster is not, or not only, in ZooKeeper",
                    "let moldau migrate --to zookeeper end");
        } else if (nodes.node(StorePaths.CLUSTER_ID).isEmpty() && nodes.denied().isEmpty()) {
            report.obstacle(
                    "zookeeper_cluster",
                    connect + ": ZooKeeper has no cluster there",
                    "a broker does not start with the logs of a cluster and an empty store",
                    "correct zookeeper.connect, and above all the chroot at its end");
        } else if (stored.isPresent() && running != null && !running.equals(stored.get())) {
            report.obstacle(
                    "zookeeper_cluster",
                    connect + " has cluster " + stored.get() + ", but the bootstrap servers are of cluster " + running,
                    "the file is not that of a broker of the cluster that was examined",
                    "correct --bootstrap, or zookeeper.connect");
        } else {
            return stored.isPresent();
        }
        return false;
    }

    /** Only a write would prove the right to write; but to have read a node that one identity alone may read proves it. */
    private void access(ZooKeeperNodes nodes) {
        Set<Id> own = new HashSet<>(Set.of(Ids.ANYONE_ID_UNSAFE));
        for (List<ACL> acls : nodes.acls().values()) {
            List<Id> readers = granted(acls, Perms.READ);
            if (readers.size() == 1) {
                own.addAll(readers);
            }
        }
        List<String> closed = nodes.acls().entrySet().stream()
                .filter(node -> Collections.disjoint(granted(node.getValue(), CHANGE), own))
                .map(Map.Entry::getKey)
                .toList();
        if (!nodes.denied().isEmpty()) {
            report.obstacle(
                    "zookeeper_acl",
                    "ZooKeeper's ACLs do not let this broker read " + Check.some(nodes.denied()),
                    "a broker does not start, or cannot be the controller, without these nodes",
                    IDENTITY + "; or change the ACLs with zookeeper-security-migration.sh");
            report.gap("what is in and below the nodes that cannot be read, such as "
                    + nodes.denied().first());
        } else if (!closed.isEmpty()) {
            boolean isCertain = !nodes.hasIdentity()
                    || closed.stream()
                            .anyMatch(path -> granted(nodes.acls().getOrDefault(path, List.of()), CHANGE)
                                    .isEmpty());
            report.add(
                    isCertain,
                    "zookeeper_acl",
                    "ZooKeeper's ACLs " + (isCertain ? "do not" : "may not") + " let this broker change "
                            + Check.some(closed),
                    "as the controller it could not store leaders, topics or settings there",
                    "compare their ACLs with the broker's identity: getAcl in zookeeper-shell; " + IDENTITY);
        }
    }

    private static List<Id> granted(List<ACL> acls, int permissions) {
        return acls.stream()
                .filter(acl -> (acl.getPerms() & permissions) == permissions)
                .map(ACL::getId)
                .toList();
    }

    /** Decodes each node as a broker does; returns whether all can be. */
    private boolean contents(ZooKeeperNodes nodes) {
        Map<String, Consumer<StoredNode>> decoders = decoders(nodes);
        boolean isUnderstood = true;
        for (Map.Entry<String, Consumer<StoredNode>> decoder : decoders.entrySet()) {
            try {
                nodes.node(decoder.getKey()).ifPresent(decoder.getValue());
            } catch (MalformedNodeException e) {
                isUnderstood = false;
                report.obstacle(
                        "zookeeper_node",
                        "the node " + decoder.getKey() + " is malformed: " + e.getMessage(),
                        "a broker that starts now cannot use what the node describes",
                        "correct the node with zookeeper-shell, or delete it if nothing needs it");
            }
        }
        return isUnderstood;
    }

    private static Map<String, Consumer<StoredNode>> decoders(ZooKeeperNodes nodes) {
        Map<String, Consumer<StoredNode>> all = new TreeMap<>();
        all.put(StorePaths.CLUSTER_ID, node -> ClusterIdNode.decode(node.data()));
        all.put(StorePaths.CONTROLLER, node -> ControllerNode.decode(node.data()));
        all.put(StorePaths.MIGRATION, node -> MigrationNode.decode(node.data()));
        all.put(StorePaths.REASSIGNMENT, node -> ReassignmentNode.decode(node.data()));
        all.put(StorePaths.PRODUCER_ID_BLOCK, node -> {
            if (node.data().length > 0) {
                ProducerIdBlockNode.decode(node.data());
            }
        });
        for (int id : StorePaths.numbers(nodes.children(StorePaths.BROKER_IDS))) {
            all.put(StorePaths.broker(id), node -> BrokerNode.decode(id, node));
        }
        for (String topic : nodes.children(StorePaths.TOPICS)) {
            all.put(StorePaths.topic(topic), node -> TopicNode.decode(topic, node.data()));
            for (int partition : StorePaths.numbers(nodes.children(StorePaths.partitions(topic)))) {
                all.put(
                        StorePaths.partitionState(topic, partition),
                        node -> PartitionStateNode.decode(new TopicPartition(topic, partition), node));
            }
        }
        for (ConfigEntity.Kind kind : ConfigEntity.Kind.values()) {
            for (String name : nodes.children(StorePaths.configs(kind))) {
                ConfigEntity entity = new ConfigEntity(kind, name);
                all.put(StorePaths.config(entity), node -> ConfigNode.decode(entity.path(), node.data()));
            }
        }
        for (String id : nodes.children(StorePaths.TOKENS)) {
            all.put(StorePaths.token(id), node -> TokenNode.decode(id, node.data()));
        }
        for (PatternType patternType : List.of(PatternType.LITERAL, PatternType.PREFIXED)) {
            for (ResourceType type : AclNode.TYPES) {
                for (String name : nodes.children(AclNode.directory(type, patternType))) {
                    ResourcePattern pattern = new ResourcePattern(type, name, patternType);
                    all.put(AclNode.path(pattern), node -> AclNode.decode(pattern, node.data()));
                }
            }
        }
        return all;
    }

    private void pendingWork(ZooKeeperNodes nodes, long nowMs) {
        if (subject.decoded(StorePaths.CONTROLLER_EPOCH, ControllerEpochNode::facts)
                .filter(facts -> !facts.isEmpty())
                .isPresent()) {
            report.obstacle(
                    "pending_facts",
                    "the partitions' states in ZooKeeper lack a broker's death or return, which "
                            + StorePaths.CONTROLLER_EPOCH + " holds",
                    "no Kafka broker can become the controller; if you edit that node, one may elect a replica that lacks records",
                    "let a broker of Moldau 0.10.0 or later run for a few seconds, and run moldau feature lower "
                            + Feature.PARTITIONS.name());
        }
        List<String> deletions = nodes.children(StorePaths.DELETE_TOPICS);
        if (!deletions.isEmpty()) {
            report.warning(
                    "pending_deletion",
                    "topics are marked for deletion: " + Check.some(deletions),
                    "the next controller deletes them, if its delete.topic.enable allows it",
                    "wait until they are gone; to keep a topic, delete its node below " + StorePaths.DELETE_TOPICS);
        }
        if (nodes.node(PREFERRED_ELECTION).isPresent()) {
            report.warning(
                    "pending_election",
                    "ZooKeeper has the node " + PREFERRED_ELECTION,
                    "the next controller moves the leaders that it names",
                    "wait until the controller has deleted it");
        }
        LiveCluster cluster = subject.cluster();
        if (cluster != null) {
            List<String> hidden = new ArrayList<>(subject.storedTopics());
            hidden.removeAll(Set.copyOf(deletions));
            hidden.removeAll(cluster.facts().cluster().topics().stream()
                    .map(TopicDescription::name)
                    .collect(Collectors.toSet()));
            if (!hidden.isEmpty()) {
                report.gap(
                        "the health of " + Check.some(hidden) + ": the brokers do not describe these topics; run"
                                + " preflight again, as a user with Describe and DescribeConfigs on the cluster and on all topics");
            }
            for (Finding finding : Check.examine(
                    cluster.facts().with(ZooKeeperReader.facts(nodes, nowMs), null), Check.ofZooKeeper())) {
                report.add(
                        finding.severity() == Severity.BROKEN,
                        finding.check(),
                        finding.problem(),
                        finding.effect(),
                        finding.remedy());
            }
        }
    }
}
