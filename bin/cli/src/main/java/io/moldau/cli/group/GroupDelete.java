package io.moldau.cli.group;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.GroupAdmin;
import io.moldau.admin.GroupDescription;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.GroupFinder;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code moldau group delete}. */
@Command(
        description = {
            "Deletes groups without members, and their committed offsets.",
            "With --topic the groups stay, and lose their offsets in these topics. A consumer group may then have members that read other topics."
        })
public final class GroupDelete extends AdminCommand {

    @Parameters(paramLabel = "<group>", arity = "1..*", description = "Names of the groups")
    private List<String> names = List.of();

    @Option(
            names = {"-t", "--topic"},
            paramLabel = "<topic>",
            description = "Delete only the offsets in this topic; may be repeated")
    private List<String> topics = List.of();

    @Option(names = "--if-exists", description = "Succeed if a group does not exist")
    private boolean ifExists;

    /** A command that writes to {@code console}. */
    public GroupDelete(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        for (String name : names) {
            delete(admin, name, console);
        }
    }

    private void delete(Admin admin, String name, Console console) {
        try {
            if (topics.isEmpty()) {
                Futures.await(admin.groups().delete(name));
                console.out().println("Deleted group " + name + ".");
            } else {
                deleteOffsets(admin.groups(), name, console);
            }
        } catch (ApiException e) {
            if (e.error() == ErrorCode.NON_EMPTY_GROUP) {
                throw GroupFinder.notEmpty(GroupFinder.find(admin, name));
            }
            if (e.error() != ErrorCode.GROUP_ID_NOT_FOUND) {
                throw e;
            }
            if (!ifExists) {
                throw GroupFinder.missing(admin, name);
            }
        }
    }

    private void deleteOffsets(GroupAdmin groups, String name, Console console) {
        GroupDescription group = Futures.await(groups.describe(name));
        if (group.isDead()) {
            throw new ApiException(ErrorCode.GROUP_ID_NOT_FOUND);
        }
        Map<String, List<TopicPartition>> known = Futures.await(groups.offsets(group.listing())).keySet().stream()
                .filter(partition -> topics.contains(partition.topic()))
                .collect(Collectors.groupingBy(TopicPartition::topic, TreeMap::new, Collectors.toList()));
        for (String topic : topics) {
            if (!known.containsKey(topic)) {
                throw new Failure(
                        "group " + name + " has no offsets in " + topic + "; moldau group describe shows its topics");
            }
        }
        known.forEach((topic, partitions) -> {
            Collection<ApiException> refusals = group.listing().isShare()
                    ? Futures.await(groups.shares().deleteOffsets(name, List.of(topic)))
                            .values()
                    : Futures.await(groups.deleteOffsets(name, partitions)).values();
            if (!refusals.isEmpty()) {
                throw new Failure("group " + name + " keeps its offsets in " + topic + ": "
                        + refusals.iterator().next().getMessage());
            }
            console.out().println("Deleted the offsets of group " + name + " in " + topic + ".");
        });
    }
}
