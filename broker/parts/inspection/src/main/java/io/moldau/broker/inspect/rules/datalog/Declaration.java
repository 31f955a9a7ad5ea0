package io.moldau.broker.inspect.rules.datalog;

import java.util.Locale;

/**
 * Introduces a derived relation.
 *
 * @param meaning for people; may be empty
 */
public record Declaration(Purpose purpose, Signature signature, String meaning, Position at) {
    /** The keyword of a declaration. It has no influence on the rows. */
    public enum Purpose {
        /** For queries and other rules. */
        RELATION,
        /** Each row is a violation. */
        INVARIANT,
        /** Each row is a metric: the last column is its value, the others are its labels. */
        GAUGE;

        /** As rule files spell it. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The name of the relation. */
    public String name() {
        return signature.name();
    }
}
