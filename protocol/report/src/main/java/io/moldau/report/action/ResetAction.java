package io.moldau.report.action;

import io.moldau.admin.Admin;
import java.util.ArrayList;
import java.util.List;

/**
 * An {@link OffsetReset} as an action.
 *
 * @param to the target as the command reads it
 */
record ResetAction(String group, List<String> topics, ResetTarget target, String to) implements Action {

    @Override
    public Outcome preview(Admin admin) {
        return outcome(OffsetReset.plan(admin, group, topics, target), "This commits", "is");
    }

    @Override
    public Outcome run(Admin admin) {
        OffsetReset reset = OffsetReset.plan(admin, group, topics, target);
        reset.commit(admin);
        return outcome(reset, "Committed", "was");
    }

    private Outcome outcome(OffsetReset reset, String commits, String is) {
        List<String> notes = new ArrayList<>(reset.warnings());
        notes.addAll(reset.consequences());
        if (reset.isNewGroup()) {
            notes.add("There " + is + " no group " + group + " yet.");
        }
        return new Outcome(
                commits + " offsets of " + Outcome.partitions(reset.offsets().size()) + " for group " + group + ".",
                reset.listing(),
                notes);
    }

    @Override
    public String command() {
        ShellCommand command = new ShellCommand("group reset").operand(group);
        topics.forEach(topic -> command.option("--topic", topic));
        return command.option("--to", to).flag("--execute").toString();
    }
}
