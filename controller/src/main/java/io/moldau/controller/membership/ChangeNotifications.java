package io.moldau.controller.membership;

import io.moldau.controller.store.MalformedNodeException;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StoredNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches a directory of change notifications: sequential nodes, each of which names something that has changed. Lives
 * on the store's loop.
 *
 * <p>A notification names what changed and not the change, so that it does no harm to read one twice, or late. Reads
 * that fail because the connection broke are repeated after the reconnection. Each broker deletes notifications that
 * are fifteen minutes older than the newest one: every live broker has read them by then. The store's clock decides, as
 * a broker whose own clock is fast would delete what others have yet to read.
 */
public final class ChangeNotifications implements Feed {

    private static final Logger LOG = LoggerFactory.getLogger(ChangeNotifications.class);
    private static final long LIFETIME_MS = 15 * 60 * 1_000;

    /**
     * Notifications beyond this number are deleted early: ZooKeeper closes the connection rather than list a megabyte
     * of names.
     */
    private static final int MAX_KEPT = 30_000;

    private final MetadataStore store;
    private final String directory;
    private final Consumer<Consumer<Outcome<Boolean>>> readAll;
    private final BiConsumer<byte[], Consumer<Outcome<Boolean>>> readChanged;

    /** The notifications that this broker has read, or is reading. */
    private Set<String> seen = new HashSet<>();

    /** When the newest notification that this broker has read was created, by the store's clock. */
    private long newestMs;

    private int session;

    /** Counts the reconnections to the store. */
    private int reconnects;

    /**
     * Whether everything is being read: notifications wait until then, or older data could replace newer data.
     */
    private boolean starting;

    /** Whether a watch is pending. */
    private boolean watched;

    /** Whether there may be unread notifications. */
    private boolean behind;

    /** Whether a search for expired notifications is running. */
    private boolean deleting;

    /**
     * Both readers apply what they read, and then pass the outcome of their reads to their last argument.
     *
     * @param directory the parent of the notifications; must exist when {@link #start} is called
     * @param readAll reads everything, at the start of each session
     * @param readChanged reads what the data of one notification names; may throw {@link MalformedNodeException}, which
     *     skips the notification
     */
    public ChangeNotifications(
            MetadataStore store,
            String directory,
            Consumer<Consumer<Outcome<Boolean>>> readAll,
            BiConsumer<byte[], Consumer<Outcome<Boolean>>> readChanged) {
        this.store = store;
        this.directory = directory;
        this.readAll = readAll;
        this.readChanged = readChanged;
    }

    @Override
    public void start(Consumer<Outcome<Boolean>> done) {
        session++;
        int current = session;
        starting = true;
        deleting = false;
        watched = false;
        behind = false;
        // Notifications first: a later change is either read below or has a new notification.
        list(names -> {
            if (!names.isDone()) {
                done.accept(names.refusal());
                return;
            }
            seen = new HashSet<>(names.value());
            readAll.accept(read -> {
                if (current == session) {
                    starting = false;
                    done.accept(read);
                    catchUp();
                }
            });
        });
    }

    @Override
    public void resume() {
        reconnects++;
        catchUp();
    }

    /**
     * Retries a failed read if the store has reconnected since: {@link #resume} has then run too early to retry it.
     *
     * @param reconnectsAtSend {@link #reconnects} when the read was sent
     */
    private void onFailed(int reconnectsAtSend) {
        if (reconnectsAtSend != reconnects) {
            catchUp();
        }
    }

    /** Reads the notifications that could not be read when they came. */
    private void catchUp() {
        if (behind && !starting) {
            behind = false;
            int reconnectsAtSend = reconnects;
            list(names -> {
                if (names.isDone()) {
                    onNotifications(names.value());
                } else {
                    behind = true;
                    onFailed(reconnectsAtSend);
                }
            });
        }
    }

    /** Lists the notifications, and sets a watch for the next unless there is one. */
    private void list(Consumer<Outcome<List<String>>> listed) {
        int current = session;
        boolean watches = !watched;
        watched = true;
        store.children(directory, watches ? () -> onNotified(current) : MetadataStore.NO_WATCH, names -> {
            if (current == session) {
                if (watches && !names.isDone()) {
                    watched = false;
                }
                listed.accept(names);
            }
        });
    }

    private void onNotified(int notified) {
        if (notified == session) {
            watched = false;
            behind = true;
            catchUp();
        }
    }

    private void onNotifications(List<String> names) {
        Map<Boolean, List<String>> bySeen = names.stream().sorted().collect(Collectors.partitioningBy(seen::contains));
        seen = new HashSet<>(names);
        int reconnectsAtSend = reconnects;
        for (String name : bySeen.getOrDefault(false, List.of())) {
            store.read(directory + "/" + name, outcome -> {
                if (outcome.isDone()) {
                    outcome.value().ifPresent(node -> onNotification(name, node));
                } else {
                    onUnread(name, outcome, reconnectsAtSend);
                }
            });
        }
        List<String> read = bySeen.getOrDefault(true, List.of());
        if (read.size() > MAX_KEPT) {
            delete(read.stream()
                    .limit(read.size() - MAX_KEPT)
                    .map(name -> directory + "/" + name)
                    .toList());
        } else if (!deleting) {
            deleteOld(read.iterator(), new ArrayList<>());
        }
    }

    private void onUnread(String name, Outcome<?> refusal, int reconnectsAtSend) {
        LOG.warn("reads the change {}/{} after the reconnection: {}", directory, name, refusal);
        seen.remove(name);
        behind = true;
        onFailed(reconnectsAtSend);
    }

    private void onNotification(String name, StoredNode node) {
        newestMs = Math.max(newestMs, node.createdMs());
        int reconnectsAtSend = reconnects;
        try {
            readChanged.accept(node.data(), outcome -> {
                if (!outcome.isDone()) {
                    onUnread(name, outcome, reconnectsAtSend);
                }
            });
        } catch (MalformedNodeException e) {
            LOG.error("change notification ignored: {}", e.getMessage());
        }
    }

    /** Reads up to the first notification that is not old, so that a burst of changes costs one more read for each. */
    private void deleteOld(Iterator<String> oldestFirst, List<String> old) {
        deleting = true;
        if (!oldestFirst.hasNext()) {
            delete(old);
            return;
        }
        String path = directory + "/" + oldestFirst.next();
        store.read(path, outcome -> {
            if (outcome.isDone()
                    && outcome.value()
                            .filter(node -> newestMs - node.createdMs() > LIFETIME_MS)
                            .isPresent()) {
                old.add(path);
                deleteOld(oldestFirst, old);
            } else {
                delete(old);
            }
        });
    }

    private void delete(List<String> paths) {
        deleting = false;
        // One by one, since another broker may have deleted some.
        paths.forEach(path -> store.commit(List.of(new StoreOp.Delete(path, StoreOp.ANY_VERSION)), ignored -> {}));
    }
}
