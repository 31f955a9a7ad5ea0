package io.moldau.report.health;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One thing that is wrong. Its texts are sentences without a full stop, which begin in lower case.
 *
 * @param check the name of the check that found it, for programs
 * @param problem what is wrong, and where
 * @param effect why that matters
 * @param remedy what to do about it
 */
public record Finding(String check, Severity severity, String problem, String effect, String remedy) {

    /** The worst first, and of equal ones those about the user's own topics. */
    static final Comparator<Finding> ORDER =
            Comparator.comparing(Finding::severity).thenComparing(finding -> isInternal(finding.problem()));

    /** Whether a text begins with the name of an internal topic. */
    static boolean isInternal(String text) {
        return text.startsWith("__");
    }

    /** The findings as JSON values. */
    public static List<Map<String, Object>> maps(List<Finding> findings) {
        return findings.stream().map(Finding::map).toList();
    }

    private static Map<String, Object> map(Finding finding) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("check", finding.check());
        map.put("severity", finding.severity().label());
        map.put("problem", finding.problem());
        map.put("effect", finding.effect());
        map.put("remedy", finding.remedy());
        return map;
    }
}
