package io.moldau.cli.quota;

import io.moldau.admin.Admin;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.config.QuotaEntity;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code moldau quota delete}. */
@Command(description = "Deletes quotas, so that the next default applies.")
public final class QuotaDelete extends AdminCommand {

    @Parameters(paramLabel = "<quota>", arity = "0..*", description = "Quotas to delete; all if none is named")
    private Set<String> named = new LinkedHashSet<>();

    @Mixin
    private EntityOptions owner = new EntityOptions();

    /** A command that writes to {@code console}. */
    public QuotaDelete(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        QuotaEntity entity = owner.get();
        Set<String> keys = new TreeSet<>(named.isEmpty() ? QuotaChange.keysOf(admin, entity) : named);
        if (keys.isEmpty()) {
            throw new Failure(EntityOptions.title(entity) + " has no quotas");
        }
        QuotaChange.apply(admin, entity, Map.of(), keys);
        console.out().println("Deleted " + String.join(", ", keys) + " of " + EntityOptions.title(entity) + ".");
    }
}
