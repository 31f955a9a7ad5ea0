package io.moldau.broker.maintenance.scan;

import io.moldau.protocol.message.ScanResponse;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * A client's request for the next results of its scan.
 *
 * @param admitted false while the client is above a quota: the poll then only keeps the scan alive
 * @param charge counts nanoseconds of job threads against the client's quota
 * @param respond runs once, on the scans' loop
 */
public record ScanPoll(boolean admitted, LongConsumer charge, Consumer<ScanResponse> respond) {}
