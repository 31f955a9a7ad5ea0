package io.moldau.cli.config;

import io.moldau.admin.Admin;
import io.moldau.admin.ConfigResource;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.FormatOption;
import io.moldau.cli.common.UnitConverters;
import io.moldau.report.Format;
import io.moldau.report.Json;
import io.moldau.report.KeyFinder;
import io.moldau.report.action.ConfigChange;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code moldau config set}. */
@Command(
        description = {
            "Changes the dynamic settings of a topic, a group, a subscription, a broker, or",
            "all brokers: all of them or, if one is invalid, none. moldau config explain <key>",
            "says what a change needs."
        })
public final class ConfigSet extends AdminCommand {

    @Parameters(
            paramLabel = "<key=value>",
            arity = "0..*",
            description = "Settings to change; a duration or a size may have a unit, such as 7d or 1GB")
    private Map<String, String> set = new LinkedHashMap<>();

    @Option(
            names = "--unset",
            paramLabel = "<key>",
            split = ",",
            description = "Removes a setting, so that the next source applies; may be repeated")
    private Set<String> unset = new LinkedHashSet<>();

    @Mixin
    private ResourceOption resource = new ResourceOption();

    @Mixin
    private FormatOption format = new FormatOption();

    /** A command that writes to {@code console}. */
    public ConfigSet(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        ConfigResource subject = resource.get();
        set = UnitConverters.plain(KeyFinder.table(subject), set, console);
        ConfigChange change = new ConfigChange(subject, set, unset);
        if (change.isEmpty()) {
            throw new Failure("nothing to change: name a <key=value> or --unset <key>");
        }
        change.check(admin);
        change.apply(admin);
        change.caveats().forEach(caveat -> console.err().println("moldau: " + caveat));
        if (format.format() == Format.JSON) {
            Map<String, Object> result = new LinkedHashMap<>();
            result.put("resource", subject.type().name().toLowerCase(java.util.Locale.ROOT));
            result.put("name", subject.name());
            result.put("set", set);
            result.put("unset", unset);
            Json.print(result, console.out());
        } else {
            console.out().println(change.done());
        }
    }
}
