package io.moldau.cli.quota;

import io.moldau.admin.Admin;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.UnitConverters;
import io.moldau.config.QuotaEntity;
import io.moldau.config.QuotaType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code moldau quota set}. */
@Command(
        description = {
            "Sets quotas, which hold on each broker. Of users and client ids: producer_byte_rate and",
            "consumer_byte_rate (per second, such as 10M), request_percentage (of one thread) and",
            "controller_mutation_rate (partitions per second). Of IP addresses: connection_creation_rate."
        })
public final class QuotaSet extends AdminCommand {

    @Parameters(paramLabel = "<quota=limit>", arity = "1..*", description = "Quotas to set")
    private Map<String, String> limits = new LinkedHashMap<>();

    @Mixin
    private EntityOptions owner = new EntityOptions();

    /** A command that writes to {@code console}. */
    public QuotaSet(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        QuotaEntity entity = owner.get();
        for (QuotaType type : List.of(QuotaType.PRODUCE, QuotaType.FETCH)) {
            limits.computeIfPresent(type.key(), (key, typed) -> UnitConverters.plainRate(key, typed, console));
        }
        QuotaChange.apply(admin, entity, limits, Set.of());
        console.out().println("Set " + String.join(", ", limits.keySet()) + " of " + EntityOptions.title(entity) + ".");
    }
}
