package io.moldau.broker.log.segment;

import io.moldau.broker.log.disk.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** The names of the files in a partition directory: the base offset in 20 digits, then a suffix for the content. */
public final class SegmentFiles {
    public static final String LOG = ".log";
    public static final String OFFSET_INDEX = ".index";
    public static final String TIME_INDEX = ".timeindex";
    public static final String TXN_INDEX = ".txnindex";
    public static final String SNAPSHOT = ".snapshot";

    /** The files of a segment. */
    public static final List<String> SEGMENT_SUFFIXES = List.of(LOG, OFFSET_INDEX, TIME_INDEX, TXN_INDEX);

    /** Added to files that are marked for deletion. */
    public static final String DELETED = ".deleted";

    /** Added to the files of an incomplete {@link SegmentDraft}. */
    public static final String CLEANED = ".cleaned";

    /** Added to the files of a complete {@link SegmentDraft}. */
    public static final String SWAP = ".swap";

    /** Added to a file that is being written, until it is complete. */
    public static final String TEMPORARY = ".tmp";

    private static final int DIGITS = 20;

    private SegmentFiles() {}

    /** The path of a segment's file. */
    public static String path(String directory, long baseOffset, String suffix) {
        return directory + "/" + name(baseOffset, suffix);
    }

    /** The path of a segment's files without their suffixes. */
    static String stem(String directory, long baseOffset) {
        return path(directory, baseOffset, "");
    }

    /** The plain name of a segment's file. */
    public static String name(long baseOffset, String suffix) {
        String digits = Long.toString(baseOffset);
        return "0".repeat(DIGITS - digits.length()) + digits + suffix;
    }

    /**
     * Renames the files of a segment, so that no restart finds them.
     *
     * @return the new paths
     */
    static List<String> markDeleted(Disk disk, String directory, long baseOffset) throws IOException {
        List<String> paths = new ArrayList<>();
        for (String suffix : SEGMENT_SUFFIXES) {
            String path = path(directory, baseOffset, suffix);
            if (disk.exists(path)) {
                disk.rename(path, path + DELETED);
                paths.add(path + DELETED);
            }
        }
        return paths;
    }

    /** The offset in a file's name, if the name has this form and suffix. */
    public static OptionalLong offsetOf(String name, String suffix) {
        if (name.length() != DIGITS + suffix.length() || !name.endsWith(suffix)) {
            return OptionalLong.empty();
        }
        for (int i = 0; i < DIGITS; i++) {
            if (name.charAt(i) < '0' || name.charAt(i) > '9') {
                return OptionalLong.empty();
            }
        }
        try {
            return OptionalLong.of(Long.parseLong(name.substring(0, DIGITS)));
        } catch (NumberFormatException beyondLong) {
            return OptionalLong.empty();
        }
    }
}
