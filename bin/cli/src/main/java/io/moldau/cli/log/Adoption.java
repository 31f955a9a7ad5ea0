package io.moldau.cli.log;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.StoredLog;
import io.moldau.admin.StrayAdmin;
import io.moldau.admin.StrayAdmin.Suspended;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.cli.common.Failure;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import io.moldau.report.LogInventory;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Makes one log the log of a partition. Every step may be repeated and none deletes a record, so the same command
 * finishes an adoption that was interrupted.
 *
 * @param name what the operator calls the log
 * @param log a stray; or the log of a replica, if an earlier command has put it in place
 */
record Adoption(String name, StoredLog log, TopicPartition target) {

    /** Whether an earlier command has finished it: only an adoption that is under way leaves no replica in sync. */
    boolean isDone(LogInventory inventory) {
        return !log.isStray()
                && inventory
                        .partition(target)
                        .filter(partition -> !partition.inSync().isEmpty())
                        .isPresent();
    }

    /** Lets the log keep its name for this command, whatever renames it from now on. */
    void choose(Admin admin) {
        if (log.isStray()) {
            Futures.await(admin.strays().choose(log, name));
        }
    }

    /**
     * Replaces the logs of all replicas while the partition has no leader, and lets the broker of the adopted log lead.
     * The topic exists and is unconfirmed.
     *
     * @param aboveEpoch the highest leader epoch that a log of the partition knows
     * @return the new leader epoch
     */
    int replaceLogs(Admin admin, Uuid topicId, PartitionDescription partition, int aboveEpoch) {
        StrayAdmin strays = admin.strays();
        List<Integer> replicas = partition.replicas().contains(log.broker())
                ? List.of()
                : Stream.concat(partition.replicas().stream(), Stream.of(log.broker()))
                        .toList();
        Suspended suspended = Futures.await(strays.suspend(target, topicId, replicas, aboveEpoch));
        for (int broker : partition.replicas()) {
            if (broker != log.broker()) {
                Futures.await(strays.setAside(broker, suspended));
            }
        }
        StoredLog present = present(strays);
        if (present.isStray()) {
            Futures.await(strays.adopt(present, suspended));
        }
        return Futures.await(strays.appoint(log.broker(), suspended));
    }

    /** The log under its present name. */
    StoredLog present(StrayAdmin strays) {
        return Futures.await(strays.describe(log.broker(), List.of(target))).logs().stream()
                .filter(each -> (log.isInBucket() || each.logDir().equals(log.logDir())) && name.equals(each.alias()))
                // A replica may still have the alias from an earlier adoption, whereas only one stray has it.
                .max(Comparator.comparing(StoredLog::isStray))
                .orElseThrow(() -> new Failure("broker " + log.broker() + " no longer has " + name));
    }
}
