package io.moldau.cli.records;

import io.moldau.report.records.RecordReader.Incoming;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Reads topics as a member of a group: a consumer for users, a fake in tests. For one thread, except for {@link
 * #wakeup}.
 */
public interface GroupReader extends AutoCloseable {

    /** Subscribes to these topics. */
    void subscribe(List<String> topics);

    /** Subscribes to the topics whose whole names match. */
    void subscribe(Pattern topics);

    /** Waits for records, up to the timeout; returns none after the timeout, or after {@link #wakeup}. */
    List<Incoming> poll(Duration timeout);

    /**
     * Whether this member has read up to the log end offsets at the time of its assignment; false before it has an
     * assignment.
     */
    boolean isAtEnd();

    /** Commits the offsets after these records; does nothing if the group is rebalancing. */
    void commit(List<Incoming> done);

    /** How often a share group has delivered a record of the last poll, from 1; 0 in other groups. */
    default int deliveryCount(Incoming record) {
        return 0;
    }

    /** Interrupts a poll. Any thread. */
    void wakeup();

    /** Leaves the group. */
    @Override
    void close();

    /** Opens a reader with consumer properties. */
    interface Factory extends Function<Map<String, String>, GroupReader> {}
}
