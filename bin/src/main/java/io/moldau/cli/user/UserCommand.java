package io.moldau.cli.user;

import io.moldau.admin.Admin;
import io.moldau.admin.UserAdmin;
import io.moldau.admin.ZooKeeperUsers;
import io.moldau.cli.ClusterOptions;
import io.moldau.cli.ClusterOptions.AdminFactory;
import io.moldau.cli.Console;
import io.moldau.controller.store.zookeeper.ZkAddress;
import io.moldau.protocol.security.ScramMechanism;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The base of the commands for users: connects to a broker, or to ZooKeeper. */
abstract class UserCommand implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Option(
            names = "--zookeeper",
            paramLabel = "<host:port>",
            description =
                    "Use ZooKeeper in place of a broker, as for the first user; with the chroot of zookeeper.connect")
    private @Nullable String zooKeeper;

    private final Console console;
    private final AdminFactory admins;

    UserCommand(Console console, AdminFactory admins) {
        this.console = console;
        this.admins = admins;
    }

    @Override
    public final Integer call() {
        if (zooKeeper == null) {
            try (Admin admin = admins.apply(cluster.properties(console))) {
                run(admin.users(), console);
            }
        } else {
            try (ZooKeeperUsers users = new ZooKeeperUsers(ZkAddress.parse(zooKeeper))) {
                run(users, console);
            }
        }
        return 0;
    }

    abstract void run(UserAdmin users, Console console);

    /** The mechanisms for which a user has a credential; a new set. */
    static Set<ScramMechanism> mechanismsOf(String user, UserAdmin users) {
        return new TreeSet<>(ClusterOptions.await(users.describe())
                .getOrDefault(user, Map.of())
                .keySet());
    }
}
