package io.moldau.broker.coordinator.topics;

import io.moldau.broker.coordinator.group.GroupCoordinatorKind;
import io.moldau.broker.coordinator.txn.TransactionCoordinatorKind;
import java.util.Set;

/** The internal topics, in which brokers keep their own state. */
public final class InternalTopics {

    /** The topic of groups and their offsets. */
    public static final String OFFSETS = GroupCoordinatorKind.TOPIC;

    /** The topic of transactional ids. */
    public static final String TRANSACTIONS = TransactionCoordinatorKind.TOPIC;

    private static final Set<String> NAMES = Set.of(OFFSETS, TRANSACTIONS);

    private InternalTopics() {}

    public static boolean contains(String name) {
        return NAMES.contains(name);
    }
}
