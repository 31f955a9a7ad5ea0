package io.moldau.cli.kafka;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.protocol.api.ApiException;
import io.moldau.report.Untrusted;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** {@code --delete} of Kafka's tools for groups. */
final class GroupDeletion {
    private GroupDeletion() {}

    /**
     * Returns whether all groups were deleted.
     *
     * @param type as the messages name it
     * @param refused those of the groups that must stay, each with the reason
     */
    static boolean run(Admin admin, String type, List<String> groups, Map<String, String> refused, PrintStream out) {
        Map<String, String> failed = new TreeMap<>(refused);
        List<String> deleted = new ArrayList<>();
        for (String group : groups) {
            if (refused.containsKey(group)) {
                continue;
            }
            try {
                Futures.await(admin.groups().delete(group));
                deleted.add("'" + Untrusted.visible(group) + "'");
            } catch (ApiException e) {
                failed.put(group, ErrorNames.describe(e));
            }
        }
        if (failed.isEmpty()) {
            out.println(
                    "Deletion of requested " + type + " groups (" + String.join(", ", deleted) + ") was successful.");
            return true;
        }
        out.println("\nError: Deletion of some " + type + " groups failed:");
        failed.forEach((group, reason) ->
                out.println("* Group '" + Untrusted.visible(group) + "' could not be deleted due to: " + reason));
        if (!deleted.isEmpty()) {
            out.println("\nThese " + type + " groups were deleted successfully: " + String.join(", ", deleted));
        }
        return false;
    }
}
