package io.moldau.plugins;

import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Explains what a plug-in has thrown. Reading an exception runs the plug-in's code, so no loop calls this. */
final class Failures {

    private static final int MAX_CAUSES = 8;

    /** The packages of Kafka's jars other than kafka-clients. */
    private static final Pattern CORE = Pattern.compile("(kafka|org\\.apache\\.kafka|com\\.yammer)\\..*");

    private Failures() {}

    /** The cause as a clause, with a remedy where there is one. */
    static String explain(Throwable thrown, String className) {
        List<Throwable> chain = chain(thrown);
        for (Throwable each : chain) {
            if (each instanceof UnsupportedClassVersionError) {
                return "it needs a newer Java than " + Runtime.version().feature() + ", which runs this process ("
                        + each.getMessage() + ")";
            } else if (each instanceof ClassNotFoundException) {
                return missing(String.valueOf(each.getMessage()), className);
            } else if (each instanceof IncompatibleClassChangeError) {
                return "it is built for another version of Kafka than 3.9, or of one of its libraries: " + text(each);
            }
        }
        Throwable first = chain.stream()
                .filter(each -> !(each instanceof InvocationTargetException
                        || (each instanceof ExceptionInInitializerError && each.getCause() != null)))
                .findFirst()
                .orElse(thrown);
        String root = text(chain.get(chain.size() - 1));
        return text(first).contains(root) ? text(first) : text(first) + ", caused by " + root;
    }

    private static String missing(String name, String className) {
        String places = String.valueOf(Failures.class.getClassLoader());
        if (name.equals(className)) {
            return "there is no such class in " + places;
        } else if (CORE.matcher(name).matches()) {
            return "it needs the class " + name + " of Kafka's core, and Moldau has only those of kafka-clients 3.9.2";
        }
        return "it needs the class " + name + ", which is not in " + places + "; add the jar that has it";
    }

    /** The exception itself if a loop may print it, or else a copy that has none of the plug-in's code. */
    static Throwable forLoop(Throwable thrown) {
        boolean isHarmless = thrown.getClass().getName().startsWith("io.moldau.")
                || chain(thrown).stream()
                        .flatMap(each -> Stream.concat(Stream.of(each), Stream.of(each.getSuppressed())))
                        .allMatch(each -> each.getClass().getName().matches("(javax?|org\\.apache\\.kafka)\\..*"));
        return isHarmless ? thrown : copy(thrown, UnaryOperator.identity());
    }

    /** An exception and its causes as their texts, after {@code edit}, with their stack traces. */
    static RuntimeException copy(Throwable thrown, UnaryOperator<String> edit) {
        List<Throwable> chain = chain(thrown);
        Copy copy = null;
        for (int i = chain.size() - 1; i >= 0; i--) {
            copy = new Copy(edit.apply(text(chain.get(i))), copy);
            try {
                copy.setStackTrace(chain.get(i).getStackTrace());
            } catch (RuntimeException | Error e) {
                copy.setStackTrace(new StackTraceElement[0]);
            }
        }
        return Objects.requireNonNull(copy);
    }

    private static List<Throwable> chain(Throwable thrown) {
        List<Throwable> chain = new ArrayList<>();
        try {
            for (Throwable each = thrown; each != null && chain.size() < MAX_CAUSES; each = each.getCause()) {
                chain.add(each);
            }
            return chain;
        } catch (RuntimeException | Error e) {
            return chain;
        }
    }

    private static String text(Throwable thrown) {
        try {
            return Objects.requireNonNull(thrown.toString());
        } catch (RuntimeException | Error e) {
            return thrown.getClass().getName();
        }
    }

    /** Prints as the exception that it stands for. */
    @SuppressWarnings({"serial", "OverrideThrowableToString"})
    private static final class Copy extends RuntimeException {

        Copy(String text, @Nullable Throwable cause) {
            super(text, cause);
        }

        @Override
        public String toString() {
            return String.valueOf(getMessage());
        }
    }
}
