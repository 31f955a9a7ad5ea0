package io.moldau.cli.rules;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.broker.inspect.rules.datalog.Declaration;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.FormatOption;
import io.moldau.cli.common.UnitConverters;
import io.moldau.protocol.message.DescribeRulesResponse;
import io.moldau.protocol.message.DescribeRulesResponse.DerivedRelation;
import io.moldau.report.Format;
import io.moldau.report.Listing;
import io.moldau.report.Pause;
import io.moldau.report.Untrusted;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code moldau invariants}. */
@Command(
        description = {
            "Lists what violates the invariants of the cluster.",
            "Exits with 0 only if the controller has checked all of them on all brokers, and all hold."
        })
public final class InvariantsCheck extends AdminCommand {
    private static final Duration RETRY = Duration.ofSeconds(1);

    @Option(
            names = "--wait",
            paramLabel = "<duration>",
            converter = UnitConverters.Seconds.class,
            description = "How long to wait for a complete check, as after a restart; a number counts seconds"
                    + " (default: 10s)")
    private Duration patience = Duration.ofSeconds(10);

    @Mixin
    private FormatOption format = new FormatOption();

    private final Pause pause;

    /** A command that writes to {@code console}. */
    public InvariantsCheck(Console console, AdminFactory admins, Pause pause) {
        super(console, admins);
        this.pause = pause;
    }

    /** @param gaps why the check is incomplete */
    private record Verdict(List<DerivedRelation> invariants, List<String> gaps) {
        static Verdict of(DescribeRulesResponse rules) {
            List<DerivedRelation> invariants = rules.relations().stream()
                    .filter(each -> each.purpose().equals(Declaration.Purpose.INVARIANT.toString()))
                    .toList();
            List<String> failures = invariants.stream()
                    .filter(each -> each.failure() != null)
                    .map(each -> each.name() + ": " + each.failure())
                    .toList();
            return new Verdict(invariants, rules.gaps().isEmpty() ? failures : rules.gaps());
        }

        List<DerivedRelation> violated() {
            return invariants.stream().filter(each -> each.rows() > 0).toList();
        }

        boolean isOpen() {
            return violated().isEmpty() && !gaps.isEmpty();
        }
    }

    @Override
    protected void run(Admin admin, Console console) {
        Verdict verdict = await(admin);
        if (format.format() == Format.JSON) {
            printJson(verdict, console.out());
        } else {
            verdict.violated().forEach(each -> print(each, console.out()));
        }
        List<String> problems = new ArrayList<>();
        if (!verdict.violated().isEmpty()) {
            problems.add("violated: " + verdict.violated().size() + " of "
                    + verdict.invariants().size() + " invariants");
        }
        verdict.gaps().forEach(gap -> problems.add("the check is incomplete: " + gap));
        if (!problems.isEmpty()) {
            throw new Failure(String.join("\n", problems));
        }
        if (format.format() == Format.TEXT) {
            console.out().println("All " + verdict.invariants().size() + " invariants hold.");
        }
    }

    private Verdict await(Admin admin) {
        for (int waited = 0; ; waited++) {
            Verdict verdict = Verdict.of(Futures.await(admin.rules().describe()));
            if (!verdict.isOpen() || waited >= patience.toSeconds()) {
                return verdict;
            }
            pause.sleep(RETRY);
        }
    }

    private static void print(DerivedRelation invariant, PrintStream out) {
        out.println(invariant.name() + " is violated. " + Untrusted.visible(invariant.meaning()));
        invariant.violations().forEach(row -> out.println("  " + Untrusted.visible(row)));
        if (invariant.violations().isEmpty()) {
            out.printf("  violations: %d; listing them needs the permission Alter on the cluster%n", invariant.rows());
        } else if (invariant.rows() > invariant.violations().size()) {
            out.printf("  all %d: moldau query 'select * from %s'%n", invariant.rows(), invariant.name());
        }
    }

    private static void printJson(Verdict verdict, PrintStream out) {
        Listing listing = new Listing("invariant", "meaning", "status", "violations", "examples");
        String withoutRows = verdict.gaps().isEmpty() ? "holds" : "unknown";
        verdict.invariants()
                .forEach(each -> listing.row(
                        each.name(),
                        each.meaning(),
                        each.rows() > 0 ? "violated" : withoutRows,
                        each.rows(),
                        each.violations()));
        listing.print(Format.JSON, out);
    }
}
