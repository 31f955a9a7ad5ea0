package io.moldau.broker.log.store;

/**
 * The progress of log loading at startup.
 *
 * @param opened logs that are open, or cannot be opened
 * @param logs all logs that were found; 0 until the directories are read
 */
public record OpeningProgress(int opened, int logs) {

    /** Whether logs are left to open. */
    public boolean isOpening() {
        return opened < logs;
    }
}
