package io.moldau.broker.maintenance.downgrade;

import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The Kafka that takes over a broker's disks. Kafka 4 has no ZooKeeper, and gets them through Kafka 3.9. */
public record KafkaRelease(int major, int minor, int patch) {
    public static final KafkaRelease LAST_WITH_ZOOKEEPER = new KafkaRelease(3, 9, 0);

    private static final Pattern NUMBERS = Pattern.compile("(\\d)(?:\\.(\\d{1,2})(?:\\.(\\d{1,2}))?)?");

    /**
     * Reads a release such as {@code 2.8}, {@code 3.4.1} or {@code 4}; a missing number is 0.
     *
     * @throws IllegalArgumentException unless it is 2.8, 3.0 to 3.9, or 4
     */
    public static KafkaRelease parse(String text) {
        Matcher numbers = NUMBERS.matcher(text.strip());
        if (numbers.matches()) {
            int major = number(numbers, 1);
            int minor = number(numbers, 2);
            if ((major == 2 && minor == 8) || (major == 3 && minor <= 9) || major == 4) {
                return new KafkaRelease(major, minor, number(numbers, 3));
            }
        }
        throw new IllegalArgumentException(
                "'" + text + "' is no Kafka to go back to: name one from 2.8 to 3.9, such as 3.4.1, or 4");
    }

    private static int number(Matcher numbers, int group) {
        return Integer.parseInt(Objects.requireNonNullElse(numbers.group(group), "0"));
    }

    public boolean isBefore(int otherMajor, int otherMinor) {
        return major != otherMajor ? major < otherMajor : minor < otherMinor;
    }

    /** The release that starts in the broker's place. */
    public KafkaRelease first() {
        return isBefore(4, 0) ? this : LAST_WITH_ZOOKEEPER;
    }

    /** Whether its coordinators skip unknown types of records and read tagged fields (KIP-915). */
    public boolean skipsUnknownRecords() {
        return !isBefore(3, patch == 0 ? 5 : 4);
    }

    /** Whether it starts with the directory of cached chunks among its logs. */
    public boolean knowsChunkDirectory() {
        return !isBefore(3, 5);
    }

    @Override
    public String toString() {
        return major + "." + minor + (patch == 0 ? "" : "." + patch);
    }
}
