package io.moldau.broker.coordinator.group.classic;

import java.util.UUID;
import java.util.random.RandomGenerator;

/** Generates member ids. Stateless. */
final class MemberIds {

    /** A member id must fit into a protocol string of 32,767 bytes, which a client id alone can fill. */
    private static final int MAX_NAME_LENGTH = 1_024;

    private MemberIds() {}

    /** An id of Kafka's form: {@code name-uuid}, where the name is a client id or an instance id. */
    static String next(String name, RandomGenerator random) {
        return cut(name) + "-" + uuid(random);
    }

    private static String cut(String name) {
        if (name.length() <= MAX_NAME_LENGTH) {
            return name;
        }
        boolean splitsPair = Character.isHighSurrogate(name.charAt(MAX_NAME_LENGTH - 1));
        return name.substring(0, splitsPair ? MAX_NAME_LENGTH - 1 : MAX_NAME_LENGTH);
    }

    /** A random (version 4) UUID. */
    private static UUID uuid(RandomGenerator random) {
        long high = (random.nextLong() & 0xffffffffffff0fffL) | 0x4000L;
        long low = (random.nextLong() & 0x3fffffffffffffffL) | 0x8000000000000000L;
        return new UUID(high, low);
    }
}
