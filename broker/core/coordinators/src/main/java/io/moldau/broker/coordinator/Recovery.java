package io.moldau.broker.coordinator;

/**
 * How a coordinator's state was loaded.
 *
 * @param checkpointOffset the exclusive end of the records that the checkpoint covered, or −1 without one
 * @param checkpointRecords how many records the checkpoint held
 * @param replayedRecords how many records were read from the log after the checkpoint
 * @param durationMs from the start of loading until the coordinator could serve
 */
public record Recovery(long checkpointOffset, int checkpointRecords, long replayedRecords, long durationMs) {}
