package io.moldau.report.health;

import java.util.Locale;

/** How bad a finding is, the worst first. */
public enum Severity {
    /** Something does not work now. */
    BROKEN(31),
    /** Everything works, but the next failure may stop it or lose records. */
    DEGRADED(33),
    /** The cluster serves its clients, but its setup or its state will cause trouble. */
    RISK(36),
    /** Nothing is wrong, but another setting would be safer. */
    ADVICE(32);

    private final int color;

    Severity(int color) {
        this.color = color;
    }

    /** Its colour at a terminal: red, yellow, cyan or green. */
    public int color() {
        return color;
    }

    /** As users see it. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
