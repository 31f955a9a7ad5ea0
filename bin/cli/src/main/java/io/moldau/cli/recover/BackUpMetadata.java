package io.moldau.cli.recover;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.broker.maintenance.recover.RecoveryException;
import io.moldau.broker.maintenance.recover.RecoveryFile;
import io.moldau.broker.maintenance.recover.TreeCorrection;
import io.moldau.cli.common.ClusterCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.config.BrokerConfig;
import io.moldau.controller.store.MigrationNode;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoreTree;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.message.MetadataBackup;
import io.moldau.report.Untrusted;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code moldau metadata backup}. */
@Command(
        description = {
            "Writes the metadata of a cluster to a file: topics, settings, ACLs, users, quotas and rules.",
            "It holds secrets, so only its owner may read it. A running cluster gives it out on the",
            "inter-broker listener, to a client with a broker's permission."
        })
public final class BackUpMetadata extends ClusterCommand {

    @Parameters(index = "0", paramLabel = "<file>", description = "The file to write; replaces an earlier backup")
    private Path file = Path.of("");

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "<server.properties>",
            description = "Ask no broker, but read this one's ZooKeeper or, if it is stopped, its quorum.log")
    private @Nullable Path properties;

    @Mixin
    private BrokerOptions options = new BrokerOptions();

    private final InstantSource clock;

    /** A command that writes to {@code console}. */
    public BackUpMetadata(Console console, AdminFactory admins, InstantSource clock) {
        super(console, admins);
        this.clock = clock;
    }

    @Override
    public Integer call() throws IOException {
        Map<String, StoredNode> nodes = properties == null ? fromBroker() : fromStore(properties);
        String clusterId = TreeCorrection.clusterIdOf(nodes)
                .orElseThrow(() -> new Failure("the metadata store holds no cluster, so " + file + " is not written"));
        earlierCluster().filter(other -> !other.equals(clusterId)).ifPresent(other -> {
            throw new Failure(file + " is a backup of cluster " + other + ", not of " + clusterId
                    + ": check the address, or choose another name");
        });
        MetadataBackup backup = RecoveryFile.backupOf(nodes, clock.millis());
        LocalFiles.write(file, RecoveryFile.BACKUP, backup);
        long topics = nodes.keySet().stream()
                .filter(path -> StoreTree.parentOf(path).equals(StorePaths.TOPICS))
                .count();
        console.out()
                .printf(
                        "%s holds cluster %s: %d topics, %d nodes.%n",
                        file,
                        Untrusted.visible(clusterId),
                        topics,
                        backup.nodes().size());
        return 0;
    }

    /** The cluster of the backup that the new one would replace. */
    private Optional<String> earlierCluster() {
        try {
            return Files.isRegularFile(file)
                    ? TreeCorrection.clusterIdOf(
                            RecoveryFile.treeOf(RecoveryFile.BACKUP.decode(file.toString(), LocalFiles.read(file))))
                    : Optional.empty();
        } catch (RecoveryException noIntactBackup) {
            return Optional.empty();
        }
    }

    private Map<String, StoredNode> fromBroker() {
        try (Admin admin = connect()) {
            return Futures.await(admin.metadataStore().nodes());
        } catch (ApiException e) {
            throw switch (e.error()) {
                case CLUSTER_AUTHORIZATION_FAILED ->
                    new Failure(
                            "a backup holds secrets: connect to the inter-broker listener, as a user with ClusterAction"
                                    + " on the cluster",
                            e);
                case UNSUPPORTED_VERSION ->
                    new Failure(
                            "this broker gives out no backup: name another, or add a broker's server.properties", e);
                default -> e;
            };
        }
    }

    private Map<String, StoredNode> fromStore(Path broker) throws IOException {
        BrokerConfig config = options.config(broker, console);
        if (!config.zooKeeper().embedded()) {
            Map<String, StoredNode> nodes = fromZooKeeper(config);
            Optional<String> problem = Optional.ofNullable(nodes.get(StorePaths.MIGRATION))
                    .flatMap(node -> MigrationNode.decode(node.data()).problem());
            if (problem.isEmpty()) {
                return nodes;
            } else if (!config.quorum().enabled()) {
                throw new Failure(problem.get());
            }
        }
        try (StoppedBroker stopped = StoppedBroker.lock(broker, config)) {
            return !config.quorum().enabled()
                    ? fromZooKeeper(config)
                    : stopped.quorumLog()
                            .orElseThrow(() ->
                                    new Failure("the broker of " + broker + " has no log of the quorum: take a voter"))
                            .nodes();
        }
    }

    private Map<String, StoredNode> fromZooKeeper(BrokerConfig config) {
        try (ZooKeeperTree store = new ZooKeeperTree(config, options)) {
            return store.readAnyway();
        }
    }
}
