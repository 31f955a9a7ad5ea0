package io.moldau.cli.config;

import io.moldau.admin.Admin;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.ConfigValue;
import io.moldau.admin.Futures;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.FormatOption;
import io.moldau.config.ConfigSource;
import io.moldau.report.ConfigReport;
import io.moldau.report.KeyFinder;
import io.moldau.report.TopicFinder;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code moldau config get}. */
@Command(
        description = {
            "Lists the settings of a topic, a group, a subscription, a broker, or all brokers,",
            "with the source of each: topic, group, subscription, broker or broker-defaults",
            "for a dynamic setting, file for the broker's properties, or default."
        })
public final class ConfigGet extends AdminCommand {

    @Parameters(paramLabel = "<key>", arity = "0..*", description = "Only these keys, even if they have the default")
    private List<String> keys = List.of();

    @Mixin
    private ResourceOption resource = new ResourceOption();

    @Option(
            names = {"-a", "--all"},
            description = "Include keys that have the default")
    private boolean all;

    @Mixin
    private FormatOption format = new FormatOption();

    /** A command that writes to {@code console}. */
    public ConfigGet(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        ConfigResource subject = resource.get();
        keys.forEach(key -> KeyFinder.check(KeyFinder.table(subject), key));
        if (subject.type() == ConfigResource.Type.TOPIC) {
            TopicFinder.find(admin, subject.name());
        }
        List<ConfigValue> shown = Futures.await(admin.configs().describe(subject)).stream()
                .filter(value -> keys.isEmpty()
                        ? all || value.source() != ConfigSource.DEFAULT_CONFIG
                        : keys.contains(value.name()))
                .toList();
        ConfigReport.list(shown, format.format()).print(format.format(), console.out());
        if (shown.isEmpty()) {
            console.err().println("Nothing is set for " + subject + "; --all shows the defaults.");
        }
    }
}
