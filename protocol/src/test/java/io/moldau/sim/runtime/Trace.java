package io.moldau.sim.runtime;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The trace of a run: a hash of all events, and descriptions of the last {@link Traced} ones. */
final class Trace {

    private static final int STORY_LENGTH = 60;
    private static final long PRIME = 0x100000001b3L;

    /** The name of a lambda's class up to this point names the enclosing class; the rest differs from run to run. */
    private static final String LAMBDA = "$$Lambda";

    /** The part of an action's class name that is equal in every run. */
    private static final ClassValue<String> NAMES = new ClassValue<>() {
        @Override
        protected String computeValue(Class<?> type) {
            int lambda = type.getName().indexOf(LAMBDA);
            return lambda < 0 ? type.getName() : type.getName().substring(0, lambda);
        }
    };

    private record Entry(long atNs, String place, Object what) {
        @Override
        public String toString() {
            return time(atNs) + "  " + place + "  " + what;
        }
    }

    private final ArrayDeque<Entry> story = new ArrayDeque<>(STORY_LENGTH + 1);
    private long hash = 0xcbf29ce484222325L;
    private long length;
    private @Nullable Consumer<String> listener;

    void add(Event event, Runnable action) {
        String place = event.place();
        length++;
        mix(event.atNs());
        mix(place.hashCode());
        if (action instanceof Traced traced) {
            mix(traced.fingerprint());
            append(new Entry(event.atNs(), place, traced));
        } else {
            mix(NAMES.get(action.getClass()).hashCode());
        }
        if (listener != null) {
            Object what = action instanceof Traced ? action : NAMES.get(action.getClass());
            listener.accept(new Entry(event.atNs(), place, what) + " " + Long.toHexString(hash));
        }
    }

    void traceAll(Consumer<String> words) {
        listener = words;
    }

    void note(long atNs, String words) {
        Entry entry = new Entry(atNs, "", words);
        append(entry);
        if (listener != null) {
            listener.accept(entry.toString());
        }
    }

    private void append(Entry entry) {
        story.addLast(entry);
        if (story.size() > STORY_LENGTH) {
            story.removeFirst();
        }
    }

    private void mix(long value) {
        hash = (hash ^ value) * PRIME;
        hash ^= hash >>> 29;
    }

    long hash() {
        return hash;
    }

    long length() {
        return length;
    }

    List<String> story() {
        return story.stream().map(Entry::toString).toList();
    }

    static String time(long ns) {
        return String.format(Locale.ROOT, "%10.3f ms", ns / 1e6);
    }
}
