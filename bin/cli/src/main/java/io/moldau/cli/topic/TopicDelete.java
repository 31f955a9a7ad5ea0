package io.moldau.cli.topic;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.report.TopicFinder;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code moldau topic delete}. */
@Command(description = "Deletes topics with all their records.")
public final class TopicDelete extends AdminCommand {

    @Parameters(paramLabel = "<topic>", arity = "1..*", description = "Names of the topics")
    private List<String> names = List.of();

    @Option(names = "--if-exists", description = "Succeed if a topic does not exist")
    private boolean ifExists;

    /** A command that writes to {@code console}. */
    public TopicDelete(Console console, AdminFactory admins) {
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
            Futures.await(admin.deleteTopic(name));
            console.out().println("Deleted topic " + name + ".");
        } catch (ApiException e) {
            if (e.error() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
                throw e;
            }
            if (!ifExists) {
                TopicFinder.find(admin, name);
            }
        }
    }
}
