package io.moldau.broker.tier.upload;

import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.tier.bucket.Manifest;
import java.util.HexFormat;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names the segments and pages of a partition. A name has the generation of the only manifest that may be the first to
 * list it, and each later one only takes it over from its predecessor. So a manifest of that generation or beyond that
 * lacks it is the proof that none will ever list it.
 */
final class ObjectNames {
    private static final Pattern NAME = Pattern.compile(
            "(?:\\d{20}|page)-g(\\d{1,18})-[0-9a-f]{16}" + "\\.(?:log|index|timeindex|txnindex|snapshot|json)");

    private ObjectNames() {}

    /** The name, without a suffix, of a segment for the successor of {@code basis}. */
    static String segment(long baseOffset, Manifest basis, RandomGenerator random) {
        return SegmentFiles.name(baseOffset, unique(basis, random));
    }

    /** The name of a page for the successor of {@code basis}. */
    static String page(Manifest basis, RandomGenerator random) {
        return "page" + unique(basis, random) + ".json";
    }

    private static String unique(Manifest basis, RandomGenerator random) {
        return "-g" + (basis.generation() + 1) + "-" + HexFormat.of().toHexDigits(random.nextLong());
    }

    /** Whether an object is a segment's or a page, and too old to appear in a later manifest unless this one lists it. */
    static boolean isDecidedBy(Manifest manifest, String name) {
        Matcher parts = NAME.matcher(name);
        return parts.matches() && Long.parseLong(parts.group(1)) <= manifest.generation();
    }

    /** The generation in the name of a segment's object or a page; −1 for any other name. */
    static long generationOf(String name) {
        Matcher parts = NAME.matcher(name);
        return parts.matches() ? Long.parseLong(parts.group(1)) : -1;
    }

    /** The base offset in the name of a segment's records; −1 for any other name. */
    static long baseOffsetOf(String name) {
        return name.endsWith(SegmentFiles.LOG) && generationOf(name) >= 0
                ? SegmentFiles.offsetOf(name.substring(0, name.indexOf('-')) + SegmentFiles.LOG, SegmentFiles.LOG)
                        .orElse(-1)
                : -1;
    }

    static boolean isPage(String name) {
        return name.startsWith("page") && name.endsWith(".json") && generationOf(name) >= 0;
    }
}
