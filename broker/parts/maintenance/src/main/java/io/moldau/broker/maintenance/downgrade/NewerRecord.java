package io.moldau.broker.maintenance.downgrade;

import io.moldau.broker.coordinator.Versioned;
import io.moldau.broker.coordinator.group.GroupCoordinatorKind;
import io.moldau.broker.coordinator.group.record.GroupRecord.GroupStored;
import io.moldau.broker.coordinator.group.record.GroupRecordFormat;
import io.moldau.broker.coordinator.group.record.StoredGroup;
import io.moldau.protocol.message.TransactionLogValue;
import io.moldau.protocol.record.BatchFilter;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The kinds of records that Kafka with ZooKeeper never writes. None is a committed offset or a classic group. */
public enum NewerRecord {
    CONSUMER_PROTOCOL("the consumer protocol"),
    SHARE_GROUP("share groups"),
    TRANSACTION_VERSION_2("transaction version 2");

    private static final GroupRecordFormat FORMAT = new GroupRecordFormat();

    private final String feature;

    NewerRecord(String feature) {
        this.feature = feature;
    }

    /** The kind of the current record of a coordinator's topic; null if every Kafka loads it. */
    static @Nullable NewerRecord of(String topic, BatchFilter record, boolean isLegacy) {
        ByteBuffer key = record.key();
        if (key == null) {
            throw new IllegalArgumentException("the record at offset " + record.offset() + " has no key");
        }
        if (!topic.equals(GroupCoordinatorKind.TOPIC)) {
            ByteBuffer value = record.value();
            return value != null && Versioned.version(value) > 0 ? TRANSACTION_VERSION_2 : null;
        }
        int type = Versioned.version(key);
        if (GroupRecordFormat.isClassic(type)) {
            return isLegacy || closedPlaceholder(record) == null ? null : CONSUMER_PROTOCOL;
        }
        return GroupRecordFormat.isOfShareGroup(type) ? SHARE_GROUP : CONSUMER_PROTOCOL;
    }

    /** The value with which the current record, which is of this kind, stays; null if it goes. */
    byte @Nullable [] converted(BatchFilter record) {
        return switch (this) {
            case CONSUMER_PROTOCOL -> closedPlaceholder(record);
            case SHARE_GROUP -> null;
            case TRANSACTION_VERSION_2 ->
                Versioned.write(Versioned.read(Objects.requireNonNull(record.value()), TransactionLogValue::read), 0);
        };
    }

    /** Null unless the record is an open placeholder, with which Kafka counts the retention from each commit. */
    private static byte @Nullable [] closedPlaceholder(BatchFilter record) {
        return FORMAT.read(Objects.requireNonNull(record.key()), record.value()) instanceof GroupStored group
                        && group.stored()
                                .equals(StoredGroup.openPlaceholder(
                                        group.stored().storedAtMs()))
                ? FORMAT.value(new GroupStored(
                        group.group(), StoredGroup.placeholder(group.stored().storedAtMs())))
                : null;
    }

    /**
     * Whether one such record can make this Kafka fail to load the whole partition. Kafka 4 knows the consumer protocol,
     * but refuses the order in which releases up to 0.7.0 write it, and that of a group too large for one batch.
     */
    public boolean stops(KafkaRelease kafka) {
        return !kafka.skipsUnknownRecords() || (this == CONSUMER_PROTOCOL && !kafka.isBefore(4, 0));
    }

    /** Such as "3 records of share groups". */
    public String counted(long records) {
        return String.format(Locale.ROOT, "%,d record%s of %s", records, records == 1 ? "" : "s", feature);
    }
}
