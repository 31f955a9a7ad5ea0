package io.moldau.cli.cluster;

import io.moldau.admin.Admin;
import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.Futures;
import io.moldau.admin.MetadataAdmin.MigrationStep;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.controller.migration.StoreKind;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.report.Pause;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code moldau migrate}. The brokers do the work, so that the end of this command leaves nothing half-done. */
@Command(
        description = {
            "Moves the metadata of a running cluster from ZooKeeper to a quorum, or back.",
            "First restart the brokers, one by one, with both zookeeper.connect and quorum.voters. It is safe to interrupt this command and to repeat it."
        })
public final class Migrate extends AdminCommand {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration BACKOFF = Duration.ofSeconds(2);
    private static final int MAX_FAILURES = 10;

    @Option(names = "--to", required = true, paramLabel = "quorum|zookeeper", description = "Where the metadata goes")
    private StoreKind target = StoreKind.QUORUM;

    private final Pause pause;

    /** A command that writes to {@code console}. */
    public Migrate(Console console, AdminFactory admins, Pause pause) {
        super(console, admins);
        this.pause = pause;
    }

    @Override
    protected void run(Admin admin, Console console) {
        for (int failures = 0; ; failures++) {
            List<BrokerDescription> live = Futures.await(admin.cluster()).brokers();
            int broker = live.get(failures % live.size()).id();
            try {
                follow(admin, broker, console.out());
                return;
            } catch (ApiException e) {
                if (e.error() == ErrorCode.UNSUPPORTED_VERSION) {
                    throw new Failure(
                            "broker " + broker
                                    + " runs Apache Kafka, which cannot migrate this way: replace it with Moldau first",
                            e);
                } else if (!e.error().isRetriable() || failures == MAX_FAILURES) {
                    throw new Failure("cannot migrate: " + e.getMessage(), e);
                }
                console.err().println("Trying again: " + e.getMessage());
                pause.sleep(BACKOFF);
            }
        }
    }

    private void follow(Admin admin, int broker, PrintStream out) {
        String printed = "";
        while (true) {
            MigrationStep now = Futures.await(admin.metadataStore().migrate(broker, target));
            if (!now.step().equals(printed)) {
                printed = now.step();
                out.println(printed);
                out.flush();
            }
            if (now.done()) {
                out.println("To finish, restart the brokers, one by one, without "
                        + (target == StoreKind.QUORUM ? "zookeeper.connect" : "quorum.voters"));
                return;
            }
            pause.sleep(POLL);
        }
    }
}
