package io.moldau.controller.policy;

import java.util.Optional;

/** The rules for topic names. */
public final class TopicNames {

    /** A directory is named by topic and partition, and file systems limit names to 255 bytes. */
    public static final int MAX_LENGTH = 249;

    private TopicNames() {}

    /** Why a topic cannot have this name; empty when it can. */
    public static Optional<String> problemOf(String name) {
        if (name.isEmpty()) {
            return Optional.of("a topic name cannot be empty");
        } else if (name.equals(".") || name.equals("..")) {
            return Optional.of("a topic cannot be named '.' or '..'");
        } else if (name.length() > MAX_LENGTH) {
            return Optional.of("a topic name has at most " + MAX_LENGTH + " characters, this one has " + name.length());
        } else if (!name.chars().allMatch(TopicNames::isAllowed)) {
            return Optional.of("a topic name consists of ASCII letters, digits, '.', '_' and '-'");
        }
        return Optional.empty();
    }

    /** The name as it appears in metrics, where '.' and '_' are the same: no two topics may share it. */
    public static String inMetrics(String name) {
        return name.replace('.', '_');
    }

    private static boolean isAllowed(int c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || "._-".indexOf(c) >= 0;
    }
}
