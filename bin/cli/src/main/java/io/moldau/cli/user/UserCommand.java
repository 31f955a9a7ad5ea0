package io.moldau.cli.user;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.UserAdmin;
import io.moldau.admin.ZooKeeperUsers;
import io.moldau.cli.common.ClusterCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.ZooKeeperOptions;
import io.moldau.controller.store.zookeeper.ZkEnsemble;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.security.ScramMechanism;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Mixin;

/** The base of the commands for users: connects to a broker, or to ZooKeeper. */
abstract class UserCommand extends ClusterCommand {

    @Mixin
    private ZooKeeperOptions zooKeeper = new ZooKeeperOptions();

    UserCommand(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    public final Integer call() {
        ZkEnsemble ensemble = zooKeeper.ensemble(console);
        if (ensemble == null) {
            try (Admin admin = connect()) {
                run(admin.users(), console);
            }
        } else {
            try (ZooKeeperUsers users = new ZooKeeperUsers(ensemble)) {
                run(users, console);
            } catch (ApiException e) {
                throw e.error() == ErrorCode.UNKNOWN_SERVER_ERROR
                        ? new Failure(e.getMessage() + "\n" + ZooKeeperOptions.ADVICE, e)
                        : e;
            }
        }
        return 0;
    }

    abstract void run(UserAdmin users, Console console);

    /** The mechanisms for which a user has a credential; a new set. */
    static Set<ScramMechanism> mechanismsOf(String user, UserAdmin users) {
        return new TreeSet<>(
                Futures.await(users.describe()).getOrDefault(user, Map.of()).keySet());
    }
}
