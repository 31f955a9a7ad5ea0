package io.moldau.cli.quota;

import io.moldau.cli.common.Failure;
import io.moldau.config.QuotaEntity;
import io.moldau.report.Untrusted;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that name the owner of quotas. */
final class EntityOptions {

    @Option(names = "--user", paramLabel = "<name>", description = "A user, without User: before the name")
    private @Nullable String user;

    @Option(names = "--user-defaults", description = "Each user without a quota of its own")
    private boolean userDefaults;

    @Option(names = "--client", paramLabel = "<id>", description = "A client id; with a user, only of that user")
    private @Nullable String client;

    @Option(names = "--client-defaults", description = "Each client id without a quota of its own")
    private boolean clientDefaults;

    @Option(names = "--ip", paramLabel = "<address>", description = "An IP address")
    private @Nullable String ip;

    @Option(names = "--ip-defaults", description = "Each IP address without a quota of its own")
    private boolean ipDefaults;

    QuotaEntity get() {
        return QuotaChange.checked(() -> new QuotaEntity(
                name("--user", user, userDefaults),
                name("--client", client, clientDefaults),
                name("--ip", ip, ipDefaults)));
    }

    private static @Nullable String name(String option, @Nullable String name, boolean defaults) {
        // An empty variable in a script must not change the default of all clients.
        if (name != null && (defaults || name.isEmpty())) {
            throw new Failure("use either " + option + " with a name or " + option + "-defaults");
        }
        return defaults ? QuotaEntity.DEFAULT : name;
    }

    /** Such as {@code user alice, default client-id}. */
    static String title(QuotaEntity entity) {
        return String.join(
                ", ",
                entity.<String>parts(
                        (type, name) -> name == null ? "default " + type : type + " " + Untrusted.word(name)));
    }
}
