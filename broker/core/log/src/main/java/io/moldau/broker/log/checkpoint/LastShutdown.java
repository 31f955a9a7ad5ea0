package io.moldau.broker.log.checkpoint;

/** How the last run on a log directory ended, which decides how far its files can be trusted. */
public enum LastShutdown {
    /** With a clean shutdown: everything is on disk. */
    CLEAN,

    /** The process was killed, the machine ran on: everything written is there, but the last write may be torn. */
    KILLED,

    /** The machine may have crashed: writes that were not forced may be lost. */
    CRASHED
}
