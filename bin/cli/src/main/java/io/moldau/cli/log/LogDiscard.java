package io.moldau.cli.log;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.StoredLog;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.broker.log.recovery.LogSummary;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.LogInventory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code moldau log discard}. */
@Command(
        description = {
            "Deletes strays for good. It never deletes the log of a replica.",
            "Only says what would be deleted and what remains, unless --execute is given."
        })
public final class LogDiscard extends AdminCommand {

    @Mixin
    private StrayChoice choice = new StrayChoice();

    @Option(names = "--execute", description = "Delete them")
    private boolean execute;

    /** A command that writes to {@code console}. */
    public LogDiscard(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        LogInventory inventory = LogInventory.take(
                admin, choice.names().stream().map(StrayChoice::partitionOf).toList());
        // Only present names count: an earlier one must not lead to a log that the operator has not seen listed.
        List<StoredLog> strays = choice.names().stream()
                .map(name -> choice.find(inventory, name, renamed -> false))
                .toList();
        strays.forEach(stray -> LogText.print(plan(inventory, stray, strays), console));
        if (!execute) {
            console.err().println("This is a dry run: --execute deletes these records for good.");
            return;
        }
        for (StoredLog stray : strays) {
            setAside(admin, stray)
                    .ifPresent(aside -> Futures.await(admin.strays().discard(aside)));
            LogText.print(List.of("Deleted " + LogText.place(stray)), console);
        }
    }

    private static List<String> plan(LogInventory inventory, StoredLog stray, List<StoredLog> discarded) {
        List<String> lines = new ArrayList<>();
        lines.add("Delete " + LogText.place(stray) + ": " + LogText.content(stray));
        if (stray.continuesInBucket()) {
            lines.add("  Its objects in the bucket stay.");
        }
        TopicPartition id = stray.partition();
        Optional<PartitionDescription> partition = inventory.partition(id);
        Optional<StoredLog> served = partition.flatMap(known -> inventory.replica(id, known.leader()));
        if (partition.isEmpty()) {
            lines.add("  The cluster has no partition " + id + ".");
        } else if (served.isEmpty()) {
            lines.add("  No leader of " + id + " reports its log.");
        } else {
            boolean sameTopic = served.get().topicId().equals(stray.topicId());
            lines.add("  The leader of %s has %s%s."
                    .formatted(id, LogText.content(served.get()), sameTopic ? "" : ", under another topic id"));
        }
        boolean blocksReplica = partition.isPresent()
                && partition.get().replicas().contains(stray.broker())
                && inventory.inPlace(id, stray.broker()).equals(Optional.of(stray));
        if (blocksReplica) {
            lines.add("  Restart broker " + stray.broker() + " afterwards: its replica then begins with an empty log.");
        }
        List<StoredLog> copies = inventory.copiesOf(stray).stream()
                .filter(copy -> !discarded.contains(copy))
                .toList();
        copies.forEach(copy -> lines.add("  " + LogText.place(copy) + " stays: " + LogText.content(copy)));
        if (!stray.isEmpty()
                && copies.stream()
                        .noneMatch(copy -> Math.max(copy.startOffset(), copy.remoteEndOffset())
                                        <= Math.max(stray.startOffset(), stray.remoteEndOffset())
                                && copy.endOffset() >= stray.endOffset())) {
            lines.add("  It may be the last copy of its records.");
        }
        return lines;
    }

    /** Empty for a log without any batch, which a broker deletes instead. */
    private static Optional<StoredLog> setAside(Admin admin, StoredLog stray) {
        if (LogSummary.isStray(stray.directory())) {
            return Optional.of(stray);
        }
        Futures.await(admin.strays().choose(stray, stray.directory()));
        return Futures.await(admin.strays().describe(stray.broker(), List.of())).logs().stream()
                .filter(log ->
                        log.logDir().equals(stray.logDir()) && stray.directory().equals(log.alias()))
                .findFirst();
    }
}
