package io.moldau.cli.quota;

import io.moldau.admin.Admin;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.FormatOption;
import io.moldau.config.QuotaEntity;
import io.moldau.protocol.security.Principal;
import io.moldau.report.QuotaReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code moldau quota list}. */
@Command(
        description = {
            "Lists all quotas. With --user, --client or --ip: the quotas that apply to such a client,",
            "each with the entity for which it is set."
        })
public final class QuotaList extends AdminCommand {

    @Option(names = "--user", paramLabel = "<name>", description = "The client's user; ANONYMOUS with --client alone")
    private @Nullable String user;

    @Option(
            names = "--client",
            paramLabel = "<id>",
            description = "The client's id; one without quotas with --user alone")
    private @Nullable String client;

    @Option(names = "--ip", paramLabel = "<address>", description = "The client's address, as the list spells it")
    private @Nullable String ip;

    @Mixin
    private FormatOption format = new FormatOption();

    /** A command that writes to {@code console}. */
    public QuotaList(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        List<QuotaEntity> precedence = new ArrayList<>();
        if (user != null || client != null) {
            precedence.addAll(QuotaEntity.client(
                            Objects.requireNonNullElse(user, Principal.ANONYMOUS.name()),
                            Objects.requireNonNullElse(client, QuotaEntity.DEFAULT))
                    .precedence());
        }
        if (ip != null) {
            precedence.addAll(QuotaEntity.address(ip).precedence());
        }
        QuotaReport.list(admin, precedence).print(format.format(), console.out());
    }
}
