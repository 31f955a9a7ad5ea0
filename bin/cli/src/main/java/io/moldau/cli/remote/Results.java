package io.moldau.cli.remote;

import io.moldau.cli.common.Console;
import io.moldau.report.Format;
import io.moldau.report.Listing;
import io.moldau.report.Untrusted;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a restore has done so far, and what the operator has to know beside that. */
final class Results {
    private final boolean dryRun;
    private final Listing listing = new Listing("kind", "name", "result", "detail");
    private final List<String> notes = new ArrayList<>();
    private int refusals;

    Results(boolean dryRun) {
        this.dryRun = dryRun;
    }

    void restored(String kind, @Nullable String name, String detail) {
        listing.row(kind, name, dryRun ? "restorable" : "restored", detail);
    }

    void present(String kind, @Nullable String name) {
        listing.row(kind, name, "present", "this cluster has it");
    }

    void refused(String kind, @Nullable String name, String reason) {
        refusals++;
        listing.row(kind, name, "refused", reason);
    }

    void note(String sentence) {
        notes.add(sentence);
    }

    int refusals() {
        return refusals;
    }

    void print(Format format, Console console) {
        listing.print(format, console.out());
        console.out().flush();
        notes.forEach(note -> console.err().println(Untrusted.visible(note)));
        if (dryRun) {
            console.err().println("This is a dry run: nothing has changed.");
        }
    }

    /** Such as "1 partition" or "3 partitions". */
    static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
