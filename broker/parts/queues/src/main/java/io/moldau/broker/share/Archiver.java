package io.moldau.broker.share;

import io.moldau.broker.coordinator.sharestate.RecordState;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.share.DeadLetters.Letter;
import java.util.ArrayList;
import java.util.List;

/** Has the dead letters of a {@link Window} written, and then archives their records. Owned by the partition's loop. */
final class Archiver {
    private static final long RETRY_MS = 1_000;

    /** Of one attempt, which has a deadline. */
    private static final int MAX_RECORDS = 1_000;

    private final Window window;
    private final String group;
    private final Partition partition;
    private final SharePorts ports;
    private final Runnable onChange;

    /** Whether an attempt or the pause after it is under way. */
    private boolean busy;

    Archiver(Window window, String group, Partition partition, SharePorts ports, Runnable onChange) {
        this.window = window;
        this.group = group;
        this.partition = partition;
        this.ports = ports;
        this.onChange = onChange;
    }

    boolean isIdle() {
        return !busy;
    }

    /** Starts an attempt if one is due. A letter waits for its state to be stored: until then its record may come again. */
    void proceed() {
        if (busy) {
            return;
        }
        List<Letter> letters = new ArrayList<>(0);
        long left = MAX_RECORDS;
        for (Run run : window.runs()) {
            if (run.state == RecordState.ARCHIVING && window.isStored(run) && left > 0) {
                long size = Math.min(left, run.size());
                letters.add(new Letter(run.first, run.first + size - 1, run.deliveries, run.rejected));
                left -= size;
            }
        }
        if (letters.isEmpty()) {
            return;
        }
        busy = true;
        long records = MAX_RECORDS - left;
        if (!ports.letters().areWantedBy(group)) {
            ports.loop().execute(() -> archive(letters));
            return;
        }
        ports.letters().write(group, partition, letters, written -> {
            if (written) {
                ports.count(ShareCount.DEAD_LETTERS, records);
                archive(letters);
            } else {
                ports.loop().schedule(RETRY_MS, () -> archive(List.of()));
            }
        });
    }

    private void archive(List<Letter> letters) {
        for (Letter letter : letters) {
            // The log may have been truncated meanwhile.
            for (long at = Math.max(letter.firstOffset(), window.start());
                    at <= letter.lastOffset() && at < window.end(); ) {
                Run run = window.isolate(at, letter.lastOffset());
                if (run.state == RecordState.ARCHIVING) {
                    window.change(run, RecordState.ARCHIVED, ports.nowMs());
                }
                at = run.last + 1;
            }
        }
        busy = false;
        onChange.run();
    }
}
