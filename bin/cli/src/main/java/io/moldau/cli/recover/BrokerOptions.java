package io.moldau.cli.recover;

import io.moldau.broker.maintenance.recover.RecoveryFile;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.config.BrokerConfig;
import io.moldau.config.ConfigException;
import io.moldau.config.KeyTable;
import io.moldau.config.file.ConfigProviders;
import io.moldau.config.file.LogDirDefault;
import io.moldau.config.file.PropertiesFile;
import io.moldau.controller.store.zookeeper.ZkAddress;
import io.moldau.controller.store.zookeeper.ZkEnsemble;
import io.moldau.server.PluginLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of the commands that read the properties of brokers. */
final class BrokerOptions {

    @Option(
            names = "--override",
            paramLabel = "<key=value>",
            description = "Overrides every properties file, as with broker start; may be repeated")
    private List<String> overrides = new ArrayList<>();

    @Option(
            names = "--zk-jaas-file",
            paramLabel = "<file>",
            description = "Authenticate with ZooKeeper by the section Client of this JAAS file")
    private @Nullable Path jaasFile;

    /** The configuration that a broker would start with. */
    BrokerConfig config(Path file, Console console) {
        return config(file, overrides, console);
    }

    static BrokerConfig config(Path file, List<String> overrides, Console console) {
        if (RecoveryFile.BACKUP.matches(LocalFiles.read(file))) {
            throw new Failure(file + " is a backup, not a broker's properties: see moldau metadata restore --help");
        }
        Properties properties = PropertiesFile.ofBroker(file, console::warn);
        try {
            Map<String, String> settings = ConfigProviders.resolve(
                    BrokerConfig.merged(properties, overrides), console.environment(), PluginLoader.CONFIG_PROVIDERS);
            if (settings.keySet().stream().allMatch(key -> KeyTable.broker().find(key) == null)) {
                throw new Failure(file + " is neither a broker's properties nor an inventory");
            }
            settings.putIfAbsent("zookeeper.set.acl", "false"); // a tool would set ACLs whenever it has an identity
            return BrokerConfig.of(LogDirDefault.apply(settings));
        } catch (ConfigException e) {
            throw new Failure(file + ": " + e.getMessage(), e);
        }
    }

    /** The external ZooKeeper of a broker. New nodes get the ACLs that the broker would give them. */
    ZkEnsemble ensemble(BrokerConfig config) {
        ZkAddress address = ZkAddress.parse(
                config.zooKeeper().servers() + config.zooKeeper().chroot());
        if (jaasFile != null) {
            return ZkEnsemble.ofCommand(address, config.settings(), jaasFile);
        }
        try {
            return ZkEnsemble.ofBroker(address, config.settings());
        } catch (ConfigException e) {
            throw new Failure(e.getMessage() + "\nThis command takes the brokers' JAAS file with --zk-jaas-file", e);
        }
    }
}
