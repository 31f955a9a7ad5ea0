package io.moldau.cli.remote;

import io.moldau.admin.Admin;
import io.moldau.admin.ClusterDescription;
import io.moldau.admin.Futures;
import io.moldau.admin.RemoteAdmin;
import io.moldau.admin.RemoteAdmin.RemoteTopic;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.FormatOption;
import io.moldau.cli.common.UnitConverters;
import io.moldau.config.KeyTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code moldau remote restore}. */
@Command(
        description = {
            "Creates topics of the brokers' bucket in this cluster, with their records up to the last upload.",
            "With --all also a cluster's other topics without their records, its ACLs, quotas, and the offsets and settings of its groups.",
            "If this cluster has the topics, but no disk has their records, it gives their partitions leaders again.",
            "It replaces nothing that this cluster has, and can be repeated after an interruption.",
            "Exit code: 0 everything is there, 1 something was refused."
        })
public final class RemoteRestore extends AdminCommand {
    @Parameters(arity = "0..*", paramLabel = "<topic>", description = "Names of the topics")
    private List<String> names = List.of();

    @Option(names = "--all", description = "Everything that the bucket has of one cluster")
    private boolean all;

    @Option(names = "--cluster", paramLabel = "<id>", description = "That cluster, if the bucket has several")
    private @Nullable String cluster;

    @Option(
            names = "--topic-id",
            paramLabel = "<id>",
            description = "Chooses among the bucket's topics of one name; may be repeated")
    private List<String> ids = new ArrayList<>();

    @Option(
            names = "--take-over",
            description = "Take the topics from another cluster, which can then no longer upload or delete them")
    private boolean takeOver;

    @Option(
            names = {"-r", "--replication-factor"},
            paramLabel = "<n>",
            description = "Replicas of each partition (default: as before, at most the number of live brokers)")
    private @Nullable Short replicationFactor;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "<key=value>",
            description = "Replaces a setting of the tiered topics; may be repeated")
    private Map<String, String> config = new LinkedHashMap<>();

    @Option(names = "--dry-run", description = "Only show what would be restored")
    private boolean dryRun;

    @Mixin
    private FormatOption format = new FormatOption();

    /** A command that writes to {@code console}. */
    public RemoteRestore(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        if (all != names.isEmpty()) {
            throw new Failure("either name the topics to restore, or give --all");
        } else if (replicationFactor != null && replicationFactor < 1) {
            throw new Failure("--replication-factor is at least 1, not " + replicationFactor);
        }
        var options = new RemoteAdmin.Options(
                replicationFactor == null ? -1 : replicationFactor,
                UnitConverters.plain(KeyTable.topic(), config, console),
                takeOver,
                dryRun);
        Results results = new Results(dryRun);
        ClusterDescription here = Futures.await(admin.cluster());
        List<RemoteTopic> found = Futures.await(admin.remote().topics(name -> all || names.contains(name)));
        for (String id : ids) {
            if (ofCluster(found, here).stream()
                    .noneMatch(topic -> topic.id().toString().equals(id))) {
                throw new Failure("--topic-id " + id + ": none of these topics has that id; see moldau remote list");
            }
        }
        TopicRestores topics = new TopicRestores(admin, here, options, ids, results);
        try {
            if (all) {
                new ClusterRestore(admin, here, options, results).run(cluster, found, topics);
            } else {
                names.stream().distinct().forEach(name -> topics.restore(name, ofCluster(found, here)));
            }
        } finally {
            results.print(format.format(), console);
        }
        if (results.refusals() > 0) {
            throw new Failure("not everything " + (dryRun ? "can be" : "is") + " restored");
        }
    }

    private List<RemoteTopic> ofCluster(List<RemoteTopic> found, ClusterDescription here) {
        return cluster == null ? found : TopicRestores.ofCluster(found, cluster, here);
    }
}
