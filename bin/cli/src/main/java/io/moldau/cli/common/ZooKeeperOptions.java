package io.moldau.cli.common;

import io.moldau.config.BrokerConfig;
import io.moldau.config.file.ClientFile;
import io.moldau.controller.store.zookeeper.EmbeddedDirectory;
import io.moldau.controller.store.zookeeper.EmbeddedZooKeeper;
import io.moldau.controller.store.zookeeper.ZkAddress;
import io.moldau.controller.store.zookeeper.ZkEnsemble;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of the commands that can connect to ZooKeeper. */
public final class ZooKeeperOptions {
    /** What to check when ZooKeeper rejects the connection. */
    public static final String ADVICE =
            "A secured ensemble needs --zk-tls-config-file or --zk-jaas-file; name an embedded one by its directory";

    @Option(
            names = "--zookeeper",
            paramLabel = "<host:port>",
            description =
                    "Use the nodes in ZooKeeper: the value of zookeeper.connect, or the log directory of a broker with an embedded ZooKeeper")
    private @Nullable String connect;

    @Option(
            names = "--zk-tls-config-file",
            paramLabel = "<file>",
            description = "Take the keys zookeeper.ssl.* from this file, such as a broker's properties")
    private @Nullable Path tlsFile;

    @Option(
            names = "--zk-jaas-file",
            paramLabel = "<file>",
            description = "Authenticate with ZooKeeper by the section Client of this JAAS file")
    private @Nullable Path jaasFile;

    /**
     * The ensemble; null without {@code --zookeeper}.
     *
     * @throws Failure if an option cannot be used
     */
    public @Nullable ZkEnsemble ensemble(Console console) {
        if (connect == null) {
            if (tlsFile != null || jaasFile != null) {
                throw new Failure("--zk-tls-config-file and --zk-jaas-file need --zookeeper");
            }
            return null;
        }
        try {
            Path embedded = EmbeddedDirectory.named(connect).orElse(null);
            return embedded == null ? external(connect, console) : EmbeddedZooKeeper.find(embedded);
        } catch (IOException e) {
            throw new Failure("no embedded ZooKeeper of this user runs in " + connect, e);
        } catch (IllegalArgumentException e) {
            throw new Failure("--zookeeper " + connect + ": must be host:port,host:port/chroot or a directory", e);
        }
    }

    private ZkEnsemble external(String address, Console console) {
        Map<String, String> properties =
                new HashMap<>(tlsFile == null ? Map.of() : ClientFile.asWritten(tlsFile, console::warn));
        properties.keySet().removeIf(key -> !key.startsWith("zookeeper."));
        properties.put("zookeeper.connect", address);
        return ZkEnsemble.ofCommand(
                ZkAddress.parse(address), BrokerConfig.of(properties).settings(), jaasFile);
    }
}
