package io.moldau.controller.membership;

import io.moldau.controller.active.Controller;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.MigrationNode;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.SessionEvent;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreLayout;
import io.moldau.controller.store.StorePaths;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This broker's membership in its cluster, from one session with the store to the next: whenever a session begins it
 * starts its feeds, registers, and stands for election as controller, in this order. Lives on the store's loop.
 *
 * <p>A broker starts in three steps. It must know its cluster's id before it claims its log directories; it must know
 * the topics' settings before it opens their logs, since retention and compaction depend on them; and it must have
 * opened the logs before it registers.
 */
public final class BrokerLifecycle {

    private static final Logger LOG = LoggerFactory.getLogger(BrokerLifecycle.class);
    private static final long RETRY_MS = 1_000;

    private final MetadataStore store;
    private final Loop loop;
    private final RandomGenerator random;
    private final List<Feed> feeds = new ArrayList<>();

    /** The feeds that have not read everything in this session yet. */
    private final Set<Feed> unread = new HashSet<>();

    private final Map<Feed, Runnable> onFirstRead = new HashMap<>();
    private @Nullable Consumer<Outcome<String>> onClusterId;

    private Consumer<String> onDenied = reason -> {};
    private @Nullable Consumer<String> onWrongStore;
    private @Nullable Runnable onEmptyStore;
    private @Nullable Member member;

    /** Counts the beginnings and ends of sessions: a step of an earlier session is not continued. */
    private int session;

    /** Whether this broker was registered in any session. */
    private boolean registeredBefore;

    private record Member(
            BrokerRegistrar registrar, Controller controller, Consumer<Outcome<BrokerRegistration>> onRegistered) {}

    public BrokerLifecycle(MetadataStore store, Loop loop, RandomGenerator random) {
        this.store = store;
        this.loop = loop;
        this.random = random;
    }

    /**
     * Reports a store that is too old, each failed authentication and each denied step; the broker keeps retrying. On the loop.
     */
    public void listenToDenials(Consumer<String> listener) {
        onDenied = listener;
    }

    /**
     * For a broker with one store: reports when a migration has taken the state of the cluster from that store, or has
     * yet to bring it. The broker must then stop. On the loop, before {@link #start}.
     */
    public void listenToMigrations(Consumer<String> listener) {
        onWrongStore = listener;
    }

    /** Reports a store without a cluster instead of founding one there. The broker must then stop. On the loop. */
    public void listenToEmptyStore(Runnable listener) {
        onEmptyStore = listener;
    }

    /**
     * Opens the first session. Any thread may call.
     *
     * @param clusterIdKnown receives the id of the cluster, which this broker may just have created; once, on the loop
     */
    public void start(Consumer<Outcome<String>> clusterIdKnown) {
        loop.run(() -> {
            onClusterId = clusterIdKnown;
            store.start(this::onSession);
        });
    }

    /**
     * Starts a feed, in this session and each later one; the broker registers when all feeds have read everything.
     * Tries until the store can be read. Any thread may call, once the cluster's id is known and before {@link #join}.
     *
     * @param read runs once, on the loop, when the feed has read everything for the first time
     */
    public void watch(Feed feed, Runnable read) {
        loop.run(() -> {
            feeds.add(feed);
            unread.add(feed);
            onFirstRead.put(feed, read);
            startFeed(feed, session);
        });
    }

    /**
     * Joins the cluster, and again in each later session. Any thread may call, once the settings are known.
     *
     * @param onRegistered receives each new registration of this broker, on the loop, before the election; the first
     *     outcome is an error if another broker has the same id
     */
    public void join(
            BrokerRegistrar registrar, Controller controller, Consumer<Outcome<BrokerRegistration>> onRegistered) {
        loop.run(() -> {
            member = new Member(registrar, controller, onRegistered);
            if (unread.isEmpty()) {
                register(member, session);
            }
        });
    }

    /** Leaves the cluster; the registration ends with the session. On the loop. */
    public void leave() {
        loop.assertOnLoop();
        session++;
        feeds.clear();
        if (member != null) {
            member.controller().onSession(new SessionEvent.Lost());
            member = null;
        }
    }

    private void onSession(SessionEvent event) {
        if (event instanceof SessionEvent.TooOld old) {
            onDenied.accept(old.problem());
            return;
        } else if (event instanceof SessionEvent.Authentication result) {
            if (!result.succeeded()) {
                onDenied.accept(SessionEvent.Authentication.FAILURE);
            }
            return;
        }
        if (member != null) {
            member.controller().onSession(event);
        }
        if (event instanceof SessionEvent.Resumed) {
            feeds.forEach(Feed::resume);
        }
        if (event instanceof SessionEvent.Established) {
            session++;
            unread.addAll(feeds);
            int current = session;
            checkStore(current, () -> prepare(current));
        } else if (event instanceof SessionEvent.Lost) {
            session++;
            unread.addAll(feeds);
        }
    }

    /** Runs {@code next} if the cluster uses this store, and checks that again after each change. */
    private void checkStore(int current, Runnable next) {
        Consumer<String> listener = onWrongStore;
        if (listener == null) {
            next.run();
            return;
        }
        store.read(StorePaths.MIGRATION, () -> checkStore(current, () -> {}), read -> {
            Outcome<Optional<String>> problem = read.map(found ->
                    found.flatMap(node -> MigrationNode.decode(node.data()).problem()));
            afterStep(
                    current,
                    problem,
                    () -> checkStore(current, next),
                    () -> problem.value()
                            .ifPresentOrElse(
                                    reason -> listener.accept(reason
                                            + ": set zookeeper.connect and quorum.voters as on the other brokers"),
                                    next));
        });
    }

    private void prepare(int current) {
        StoreLayout.create(
                store,
                created -> afterStep(current, created, () -> prepare(current), () -> {
                    if (onClusterId != null) {
                        findClusterId(current, onClusterId);
                    }
                    List.copyOf(feeds).forEach(feed -> startFeed(feed, current));
                }));
    }

    private void findClusterId(int current, Consumer<Outcome<String>> known) {
        Consumer<Outcome<String>> found = id -> afterStep(current, id, () -> findClusterId(current, known), () -> {
            onClusterId = null;
            known.accept(id);
        });
        if (onEmptyStore == null) {
            ClusterIds.getOrCreate(store, random, found);
        } else {
            ClusterIds.get(store, onEmptyStore, found);
        }
    }

    private void startFeed(Feed feed, int current) {
        feed.start(read -> afterStep(current, read, () -> startFeed(feed, current), () -> {
            if (unread.remove(feed) && unread.isEmpty() && member != null) {
                register(member, current);
            }
            Runnable first = onFirstRead.remove(feed);
            if (first != null) {
                first.run();
            }
        }));
    }

    private void register(Member joining, int current) {
        joining.registrar().register(registered -> {
            boolean taken = !registered.isDone()
                    && registered.error().filter(error -> !error.isConnection()).isPresent();
            if (taken && !registeredBefore) {
                joining.onRegistered().accept(registered);
                return;
            }
            afterStep(current, registered, () -> register(joining, current), () -> {
                registeredBefore = true;
                joining.onRegistered().accept(registered);
                joining.controller().join();
            });
        });
    }

    /**
     * Runs {@code next} if the step succeeded, repeats the step later if it failed, and stops when the session ended.
     */
    private void afterStep(int current, Outcome<?> outcome, Runnable retry, Runnable next) {
        if (current != session) {
            return;
        } else if (outcome.isDone()) {
            next.run();
            return;
        }
        if (outcome instanceof Outcome.Refused<?> refused && refused.reason() == StoreError.DENIED) {
            onDenied.accept("ZooKeeper denies " + refused.detail());
        }
        LOG.warn("cannot join the cluster yet, tries again: {}", outcome);
        loop.schedule(RETRY_MS, () -> {
            if (current == session) {
                retry.run();
            }
        });
    }
}
