package io.moldau.compat.member;

import java.io.PrintStream;
import java.util.Collection;

/**
 * The output of a member: a line per assignment, revocation and record, with its time. {@link GroupHistory} parses it.
 */
record MemberOutput(PrintStream out) {

    static final String ASSIGNED = "assigned";
    static final String REVOKED = "revoked";
    static final String READ = "read";

    void assigned(Collection<?> partitions) {
        print(ASSIGNED, partitions);
    }

    void revoked(Collection<?> partitions) {
        print(REVOKED, partitions);
    }

    private void print(String what, Collection<?> partitions) {
        StringBuilder line = new StringBuilder(what).append(' ').append(System.currentTimeMillis());
        partitions.forEach(partition -> line.append(' ').append(partition));
        out.println(line);
    }

    void read(Object partition, long offset) {
        out.println(READ + " " + partition + " " + offset + " " + System.currentTimeMillis());
    }

    void closing() {
        out.println("closing");
    }
}
