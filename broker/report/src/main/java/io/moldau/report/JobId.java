package io.moldau.report;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The id of a job as a user has typed it, with the kind and the broker that it names. */
public record JobId(String text, String kind, int broker) {
    private static final Pattern FORM = Pattern.compile("([a-z]+)-(\\d{1,10})-\\d+");

    /**
     * Parses an id.
     *
     * @throws RefusalException if the text is none
     */
    public static JobId parse(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches() || Long.parseLong(parts.group(2)) > Integer.MAX_VALUE) {
            throw new RefusalException("'" + text + "' is not the id of a job, such as scan-1-7");
        }
        return new JobId(text, parts.group(1), Integer.parseInt(parts.group(2)));
    }

    /** The job's rows by relation. Throws a {@link NotFoundException} if there is no such job. */
    public Map<String, List<Map<String, @Nullable Object>>> describe(Admin admin) {
        var relations = Futures.await(admin.jobs().describe(broker, text));
        if (relations.isEmpty()) {
            throw new NotFoundException("there is no job " + text + "; moldau job list --all shows the recent ones");
        }
        return relations;
    }
}
