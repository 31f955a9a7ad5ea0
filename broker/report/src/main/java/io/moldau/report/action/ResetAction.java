package io.moldau.report.action;

import io.moldau.admin.Admin;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.PartitionChoice;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * An {@link OffsetReset} as an action.
 *
 * @param to the target as the command reads it
 * @param previewed the offsets that the user has confirmed, in the place of topics and target; empty to look them up
 */
record ResetAction(
        String group, List<String> topics, ResetTarget target, String to, Map<TopicPartition, Long> previewed)
        implements Action {

    @Override
    public Outcome preview(Admin admin) {
        return outcome(plan(admin), "This commits", "is");
    }

    @Override
    public Outcome run(Admin admin) {
        OffsetReset reset = plan(admin);
        reset.commit(admin);
        return outcome(reset, "Committed", "was");
    }

    private OffsetReset plan(Admin admin) {
        return previewed.isEmpty()
                ? OffsetReset.plan(admin, group, topics, target)
                : OffsetReset.plan(
                        admin, group, PartitionChoice.texts(previewed.keySet()), new ResetTarget.Chosen(previewed));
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
