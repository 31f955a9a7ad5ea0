package io.moldau.broker.log.store;

import io.moldau.broker.log.checkpoint.LastShutdown;
import java.util.List;

/** The state of the log directories at startup. */
public record StoreReport(List<Directory> directories) {

    /**
     * One log directory.
     *
     * @param logs how many partitions it holds
     * @param lostWrites whether its replicas may lack records: the machine crashed, a sync failed, or damage was cut
     *     off. They must catch up before they count as in sync
     */
    public record Directory(String name, LastShutdown endOfLastRun, int logs, boolean lostWrites) {

        /** For the broker's log. */
        @Override
        public String toString() {
            return "%d logs in %s, %s".formatted(logs, name, lastStop());
        }

        private String lastStop() {
            if (endOfLastRun != LastShutdown.CLEAN && logs == 0) {
                return "which is empty";
            }
            return switch (endOfLastRun) {
                case CLEAN -> "which was closed cleanly" + (lostWrites ? "; some of its records are missing" : "");
                case KILLED ->
                    "which was not closed cleanly; "
                            + (lostWrites
                                    ? "some of its records are missing"
                                    : "the machine kept what the process had written");
                case CRASHED -> "which was not closed cleanly; records that were not flushed may be lost";
            };
        }
    }

    /** Whether the replicas of any directory may lack records. */
    public boolean mayHaveLostWrites() {
        return directories.stream().anyMatch(Directory::lostWrites);
    }

    /** Whether any log was not closed cleanly, so that no checkpoint has its end. It may have been removed since a kill. */
    public boolean hasUnclosedLogs() {
        return directories.stream()
                .anyMatch(each -> each.endOfLastRun() == LastShutdown.KILLED
                        || (each.endOfLastRun() == LastShutdown.CRASHED && each.logs() > 0));
    }
}
