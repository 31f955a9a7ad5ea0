package io.moldau.cli.log;

import io.moldau.admin.StoredLog;
import io.moldau.cli.common.Console;
import io.moldau.report.LogInventory;
import io.moldau.report.Quantity;
import io.moldau.report.Untrusted;
import java.util.List;

/** Logs in the words of a plan. */
final class LogText {

    private LogText() {}

    /** Such as "offsets 0 to 999, 12 KiB, last record at 2026-11-01T10:00:00Z". */
    static String content(StoredLog log) {
        if (log.isEmpty()) {
            return "no records, at offset " + log.endOffset();
        }
        String time = LogInventory.time(log.lastTimestampMs());
        return "offsets %d to %d, %s%s"
                .formatted(
                        log.startOffset(),
                        log.endOffset() - 1,
                        Quantity.bytes(log.bytes())
                                + (log.continuesInBucket()
                                        ? " on the disk, and those below " + log.remoteEndOffset() + " in the bucket"
                                        : ""),
                        time == null ? "" : ", last record at " + time);
    }

    /** Such as "orders-0 on broker 2". */
    static String place(StoredLog log) {
        return log.directory() + (log.isInBucket() ? " in the bucket" : " on broker " + log.broker());
    }

    /** Prints lines with text from brokers and clients. */
    static void print(List<String> lines, Console console) {
        lines.forEach(line -> console.out().println(Untrusted.visible(line)));
        console.out().flush();
    }
}
