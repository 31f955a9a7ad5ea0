package io.moldau.sim.bucket;

import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.broker.tier.bucket.ObjectStore.Content;
import io.moldau.broker.tier.bucket.ObjectStore.Entry;
import io.moldau.broker.tier.bucket.ObjectStore.Page;
import io.moldau.broker.tier.bucket.ObjectStore.Unfinished;
import io.moldau.sim.bucket.BucketRequest.Kind;
import io.moldau.sim.runtime.SimClock;
import io.moldau.sim.runtime.SimProcess;
import io.moldau.sim.runtime.Timeline;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One bucket, which outlives the processes that use it.
 *
 * <pre>{@code
 * SimObjectStore bucket = new SimObjectStore(timeline);
 * ObjectStore store = bucket.in(timeline.process());
 * bucket.inject(BucketFault.LOST_ANSWER, request -> request.is(Kind.PUT_IF, "manifest"));
 * timeline.advance(100);
 * bucket.heal();
 * }</pre>
 *
 * <p>On a steady timeline a request takes no time unless the bucket is {@link #slow}. One thread only.
 */
public final class SimObjectStore {
    /** After this time a request without an answer fails. */
    public static final int DEADLINE_MS = 2_000;

    /** How long a client repeats a throttled request. */
    public static final int THROTTLED_MS = 300;

    /** The longest time from the failure of a write to its effect; on a steady timeline, the exact time. */
    public static final int MAX_LATE_MS = 3_000;

    private static final int USUAL_PAGE = 1_000;
    private static final int MAX_WAY_NS = 5_000_000;

    /** The version is a digest of the bytes, as in S3. */
    private record Stored(Content content, long modifiedMs) {}

    private record Injected(BucketFault fault, Predicate<BucketRequest> which) {}

    private final Timeline timeline;
    private final SimProcess server;
    private final Map<String, Stored> objects = new HashMap<>();
    private final NavigableSet<String> keys = new TreeSet<>();
    private final Set<Unfinished> unfinished = new LinkedHashSet<>();
    private final List<Injected> faults = new ArrayList<>();
    private final List<Runnable> held = new ArrayList<>();
    private final List<BucketRequest> requests = new ArrayList<>();
    private final List<Consumer<String>> listeners = new ArrayList<>();
    private final List<Consumer<BucketRequest>> requestListeners = new ArrayList<>();
    private long slowMs;
    private int pageSize = USUAL_PAGE;
    private boolean emptyPages;
    private boolean conditional = true;
    private int uploads;

    public SimObjectStore(Timeline timeline) {
        this.timeline = timeline;
        this.server = new SimProcess("bucket", timeline, new SimClock(timeline));
    }

    /**
     * The bucket as a process sees it. Its futures complete in that process, on none of its loops. A dead process gets
     * no answers, but the requests that it has sent still take effect.
     */
    public ObjectStore in(SimProcess process) {
        return new BucketView(this, process);
    }

    /** The clock of the times in listings. */
    public SimClock clock() {
        return server.clock();
    }

    /** Adds so much time to each later request, and to each piece of a transfer. */
    public void slow(long ms) {
        slowMs = ms;
    }

    /**
     * Limits the later pages of listings.
     *
     * @param withEmpty whether an empty page precedes each one with entries
     */
    public void pages(int size, boolean withEmpty) {
        pageSize = size;
        emptyPages = withEmpty;
    }

    /** Breaks the port's promise: each later conditional write succeeds. */
    public void ignoreConditions() {
        conditional = false;
    }

    /** Lets a fault strike every request that it can, until {@link #heal}. */
    public void inject(BucketFault fault) {
        inject(fault, request -> true);
    }

    /**
     * Lets a fault strike some requests; of several faults the earliest strikes.
     *
     * @return ends this fault alone
     */
    public Runnable inject(BucketFault fault, Predicate<BucketRequest> which) {
        Injected injected = new Injected(fault, which);
        faults.add(injected);
        return () -> {
            faults.remove(injected);
            release();
        };
    }

    /** Lets a fault strike only the next of these requests. */
    public void injectOnce(BucketFault fault, Predicate<BucketRequest> which) {
        boolean[] struck = {false};
        inject(fault, request -> {
            boolean strikes = !struck[0] && which.test(request);
            struck[0] |= strikes;
            return strikes;
        });
    }

    /** Ends all faults and the slowness; requests that were held continue. Late writes still arrive. */
    public void heal() {
        faults.clear();
        slowMs = 0;
        release();
    }

    private void release() {
        held.forEach(waiting -> server.inBackground(0, waiting));
        held.clear();
    }

    /** The number of requests and answers that are held now. */
    public int held() {
        return held.size();
    }

    /** All calls so far, oldest first. A transfer counts once. */
    public List<BucketRequest> requests() {
        return List.copyOf(requests);
    }

    /** The number of calls of one kind so far. */
    public long count(Kind kind) {
        return requests.stream().filter(request -> request.kind() == kind).count();
    }

    /** Begins {@link #requests} and {@link #count} anew. */
    public void forgetRequests() {
        requests.clear();
    }

    /** Passes the key of each object that is written or deleted from now on, after the change. */
    public void onChange(Consumer<String> listener) {
        listeners.add(listener);
    }

    /** Passes each call from now on, while its sender makes it. */
    public void onRequest(Consumer<BucketRequest> listener) {
        requestListeners.add(listener);
    }

    /** The keys of all objects, in order. */
    public List<String> keys() {
        return keys("");
    }

    /** The keys that begin with a prefix, in order. */
    public List<String> keys(String prefix) {
        return List.copyOf(below(prefix));
    }

    public boolean has(String key) {
        return objects.containsKey(key);
    }

    /** The present content of an object, whatever fault the bucket has. The caller must not change it. */
    public byte[] bytes(String key) {
        Content content = find(key);
        if (content == null) {
            throw new IllegalArgumentException("the bucket has no " + key);
        }
        return content.bytes();
    }

    /** Creates or replaces an object at once, and returns its version. */
    public String put(String key, byte[] bytes) {
        String version = UUID.nameUUIDFromBytes(bytes).toString();
        keys.add(key);
        objects.put(key, new Stored(new Content(bytes.clone(), version), clock().wallMs()));
        listeners.forEach(listener -> listener.accept(key));
        return version;
    }

    /** Deletes an object at once, if it exists. */
    public void remove(String key) {
        if (objects.remove(key) != null) {
            keys.remove(key);
            listeners.forEach(listener -> listener.accept(key));
        }
    }

    /** The uploads that have begun and not ended, oldest first. */
    public List<Unfinished> unfinished() {
        return List.copyOf(unfinished);
    }

    /** Begins an upload, which stays unfinished until somebody ends it. */
    public Unfinished begin(String key) {
        Unfinished upload = new Unfinished(key, "upload-" + ++uploads);
        unfinished.add(upload);
        return upload;
    }

    /** Returns whether the upload still existed. */
    boolean end(Unfinished upload) {
        return unfinished.remove(upload);
    }

    @Nullable
    Content find(String key) {
        Stored stored = objects.get(key);
        return stored == null ? null : stored.content();
    }

    @Nullable
    String putIf(String key, byte[] bytes, String version) {
        Content found = find(key);
        return !conditional || version.equals(found == null ? ObjectStore.ABSENT : found.version())
                ? put(key, bytes)
                : null;
    }

    private Set<String> below(String prefix) {
        return keys.subSet(prefix, true, prefix + Character.MAX_VALUE, false);
    }

    /** A token is the last name so far, after a character that says whether the next page is an empty one. */
    Page page(String prefix, boolean deep, @Nullable String from) {
        String last = from == null ? "" : from.substring(1);
        if (emptyPages && (from == null || from.startsWith("-"))) {
            return new Page(List.of(), List.of(), "+" + last);
        }
        List<Entry> entries = new ArrayList<>();
        List<String> directories = new ArrayList<>();
        for (String key : below(prefix)) {
            int slash = deep ? -1 : key.indexOf('/', prefix.length());
            String name = slash < 0 ? key : key.substring(0, slash + 1);
            if (name.compareTo(last) <= 0) {
                continue;
            }
            if (entries.size() + directories.size() == pageSize) {
                return new Page(entries, directories, "-" + last);
            }
            if (slash < 0) {
                Stored stored = Objects.requireNonNull(objects.get(key));
                entries.add(new Entry(key, stored.content().bytes().length, stored.modifiedMs()));
            } else {
                directories.add(name);
            }
            last = name;
        }
        return new Page(entries, directories, null);
    }

    void count(BucketRequest request) {
        requests.add(request);
        requestListeners.forEach(listener -> listener.accept(request));
    }

    @Nullable
    BucketFault faultOf(BucketRequest request) {
        for (Injected injected : faults) {
            if (injected.fault().canStrike(request.kind()) && injected.which().test(request)) {
                return injected.fault();
            }
        }
        return null;
    }

    void hold(Runnable rest) {
        held.add(rest);
    }

    SimProcess server() {
        return server;
    }

    /** The time from a process to the bucket, or back. */
    long wayNs() {
        return slowMs * 500_000 + (timeline.isSteady() ? 0 : timeline.chance().nextInt(MAX_WAY_NS));
    }

    long lateMs() {
        return timeline.isSteady() ? MAX_LATE_MS : 1 + timeline.chance().nextInt(MAX_LATE_MS);
    }
}
