package io.moldau.cli.log;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.TopicDescription;
import io.moldau.admin.UnreachableException;
import io.moldau.broker.jobs.JobState;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.FormatOption;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.DescribeAuditResponse;
import io.moldau.protocol.message.DescribeAuditResponse.AuditFinding;
import io.moldau.report.Listing;
import io.moldau.report.PartitionChoice;
import io.moldau.report.Pause;
import io.moldau.report.Quantity;
import io.moldau.report.Untrusted;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code moldau log audit}. */
@Command(
        description = {
            "Lets every replica verify its sealed segments and compare them with the other replicas.",
            "Active segments are left out; moldau log verify reads those as well.",
            "A replica fetches what is damaged or missing again from a healthy one.",
            "The audits continue if this command ends; moldau job list shows them.",
            "Exit code: 0 healthy or repaired, 1 damage remains or a broker was not audited."
        })
public final class LogAudit extends AdminCommand {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    @Parameters(arity = "0..*", paramLabel = "<topic[:n,n]>", description = "Topics or partitions; all by default")
    private List<String> names = List.of();

    @Option(
            names = "--accept-loss",
            description = "Drop the damaged records that no replica has, so that consumers continue after them")
    private boolean acceptLoss;

    @Mixin
    private FormatOption format = new FormatOption();

    private final Pause pause;
    private final Listing findings =
            new Listing("broker", "partition", "segment", "first_offset", "last_offset", "result", "detail");
    private final Map<Integer, String> summaries = new TreeMap<>();
    private boolean healthy = true;

    /** A command that writes to {@code console}. */
    public LogAudit(Console console, AdminFactory admins, Pause pause) {
        super(console, admins);
        this.pause = pause;
    }

    @Override
    protected void run(Admin admin, Console console) {
        if (acceptLoss && names.isEmpty()) {
            throw new Failure("--accept-loss deletes records: name the topics or partitions");
        }
        Set<TopicPartition> partitions = new TreeSet<>();
        names.forEach(name -> partitions.addAll(PartitionChoice.parse(name).find(admin)));
        Map<Integer, CompletableFuture<String>> jobs = new TreeMap<>();
        brokersOf(admin, partitions)
                .forEach(broker -> jobs.put(broker, admin.audits().start(broker, partitions, acceptLoss)));
        jobs.forEach((broker, job) -> collect(admin, broker, job));
        findings.print(format.format(), console.out());
        console.out().flush();
        summaries.forEach(
                (broker, summary) -> console.err().println("broker " + broker + ": " + Untrusted.visible(summary)));
        console.err()
                .println(
                        "Only sealed segments are audited. The active segment of each partition, which has its newest records, is left out until it is sealed (segment.bytes, segment.ms).");
        if (!healthy) {
            throw new Failure(
                    "not every replica is known to be healthy; the brokers keep trying to repair what is damaged");
        }
    }

    /** The live brokers that may have replicas of the partitions. Notes the dead ones that have some. */
    private Set<Integer> brokersOf(Admin admin, Set<TopicPartition> partitions) {
        Set<Integer> live = Futures.await(admin.cluster()).brokers().stream()
                .map(broker -> broker.id())
                .collect(Collectors.toSet());
        Set<Integer> brokers = new TreeSet<>(partitions.isEmpty() ? live : Set.of());
        for (TopicDescription topic : Futures.await(admin.topics())) {
            topic.partitions().stream()
                    .filter(each -> partitions.isEmpty()
                            || partitions.contains(new TopicPartition(topic.name(), each.partition())))
                    .forEach(each -> brokers.addAll(each.replicas()));
        }
        brokers.stream()
                .filter(broker -> !live.contains(broker))
                .forEach(broker -> notAudited(broker, "it is not live"));
        brokers.retainAll(live);
        return brokers;
    }

    private void collect(Admin admin, int broker, CompletableFuture<String> job) {
        try {
            DescribeAuditResponse audit = awaitEnd(admin, broker, Futures.await(job));
            for (AuditFinding finding : audit.findings()) {
                findings.row(
                        broker,
                        finding.topic() + "-" + finding.partition(),
                        finding.baseOffset(),
                        finding.startOffset(),
                        finding.endOffset() - 1,
                        finding.result(),
                        finding.detail());
            }
            summaries.put(broker, "read " + Quantity.bytes(audit.bytes()) + "; " + audit.message());
            healthy &= audit.state().equals(JobState.SUCCEEDED.label());
        } catch (ApiException e) {
            notAudited(
                    broker,
                    e.error() == ErrorCode.UNSUPPORTED_VERSION
                            ? "Kafka's brokers have no audit; moldau log verify reads their directories"
                            : String.valueOf(e.getMessage()));
        } catch (UnreachableException e) {
            notAudited(broker, String.valueOf(e.getMessage()));
        }
    }

    private DescribeAuditResponse awaitEnd(Admin admin, int broker, String jobId) {
        while (true) {
            DescribeAuditResponse audit = Futures.await(admin.audits().describe(broker, jobId));
            if (!audit.state().equals(JobState.RUNNING.label())) {
                return audit;
            }
            pause.sleep(POLL_INTERVAL);
        }
    }

    private void notAudited(int broker, String reason) {
        summaries.put(broker, "not audited: " + reason);
        healthy = false;
    }
}
