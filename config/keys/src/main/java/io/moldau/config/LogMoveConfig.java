package io.moldau.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Which of a broker's log directories take new replicas, and how replicas move between them (KIP-113, KIP-1066).
 *
 * @param cordoned the directories that take no new replica, as configured; a stored setting may still name one that
 *     {@code log.dirs} no longer lists
 * @param bytesPerSecond the limit of all moves together, or {@link ThrottleConfig#UNLIMITED}
 * @param concurrency how many replicas are copied at a time; at least 1
 */
public record LogMoveConfig(List<String> cordoned, long bytesPerSecond, int concurrency) {

    /** The key of {@link #cordoned()}. */
    public static final String CORDONED = "cordoned.log.dirs";

    /** The key of {@link #bytesPerSecond()}. */
    public static final String RATE = "replica.alter.log.dirs.io.max.bytes.per.second";

    private static final String THREADS = "num.replica.alter.log.dirs.threads";
    private static final String DIRECTORIES = "log.dirs";

    /** What a broker's settings say. */
    public static LogMoveConfig of(Settings settings) {
        return new LogMoveConfig(
                settings.getList(CORDONED),
                settings.isSet(RATE) ? settings.getLong(RATE) : ThrottleConfig.UNLIMITED,
                Math.max(
                        1,
                        settings.isSet(THREADS)
                                ? settings.getInt(THREADS)
                                : settings.getList(DIRECTORIES).size()));
    }

    /** Whether a log directory is cordoned. Relative paths start at the working directory. */
    public boolean isCordoned(String directory) {
        return names(cordoned, directory);
    }

    /** Why {@link #CORDONED} cannot have this value on a broker with these settings; empty if it can. */
    public static Optional<String> problemOfCordon(String value, Settings settings) {
        List<String> directories = settings.getList(DIRECTORIES);
        List<String> named = List.of(value.strip().split("\\s*,\\s*", -1)).stream()
                .filter(name -> !name.isEmpty())
                .toList();
        String setting = CORDONED + "=" + value + ": ";
        if (named.contains("*") || (!named.isEmpty() && directories.stream().allMatch(each -> names(named, each)))) {
            return Optional.of(setting + "one log directory must stay open for the replicas that the controller assigns"
                    + " to this broker; moldau broker drain empties a whole broker");
        }
        return named.stream()
                .filter(name -> !names(directories, name))
                .findFirst()
                .map(name -> setting + name + " is not in log.dirs=" + String.join(",", directories));
    }

    private static boolean names(List<String> paths, String directory) {
        return paths.stream().anyMatch(path -> absolute(path).equals(absolute(directory)));
    }

    /** The names from the root down to a directory. */
    private static List<String> absolute(String path) {
        List<String> names = new ArrayList<>();
        for (String name : (path.startsWith("/") ? path : System.getProperty("user.dir") + "/" + path).split("/", -1)) {
            if (name.equals("..") && !names.isEmpty()) {
                names.remove(names.size() - 1);
            } else if (!name.isEmpty() && !name.equals(".")) {
                names.add(name);
            }
        }
        return names;
    }
}
