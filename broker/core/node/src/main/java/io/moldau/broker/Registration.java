package io.moldau.broker;

import io.moldau.broker.control.TopicFactReads;
import io.moldau.broker.log.store.LogStore;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.startup.StartupException;
import io.moldau.config.Endpoint;
import io.moldau.config.InterBrokerProtocol;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.membership.BrokerLifecycle;
import io.moldau.controller.membership.BrokerRegistrar;
import io.moldau.controller.store.BrokerNode;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.PartitionStateNode;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoreTree;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.runtime.Alarm;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * This broker's registration in the cluster, which each session with the metadata store renews. On the controller loop.
 */
final class Registration {

    /** How long, beyond the session timeout, the registration of another process may take to expire. */
    private static final int GRACE_MS = 2_000;

    private static final int IMAGE_TIMEOUT_MS = 10_000;
    private static final int RETRY_MS = 1_000;

    private static final String OLD_CONTROLLER = "controller-too-old";

    private final int brokerId;
    private final BrokerPorts ports;
    private final BrokerLifecycle membership;
    private final MetadataCache metadata;
    private final CompletableFuture<Void> live = new CompletableFuture<>();

    /** Whether the registration still names lost writes or a kill. */
    private boolean namesLastRun;

    /** Whether the cluster may have had topics before this broker registered. */
    private boolean hadTopics;

    private Consumer<List<Endpoint>> advertise = endpoints -> {};

    Registration(int brokerId, BrokerPorts ports, BrokerLifecycle membership, MetadataCache metadata) {
        this.brokerId = brokerId;
        this.ports = ports;
        this.membership = membership;
        this.metadata = metadata;
    }

    /**
     * Registers the broker, whose listeners are open.
     *
     * @param sessionTimeoutMs of the sessions with the metadata store
     * @param logs keep their mark of lost writes until the controller has removed this broker from every ISR
     * @return completes when the cluster's metadata lists the broker as live: from then on it serves clients
     */
    CompletableFuture<Void> begin(BrokerNode node, int sessionTimeoutMs, ControlPlane control, LogStore logs) {
        namesLastRun = node.lostWrites() || node.wasKilled();
        BrokerRegistrar registrar = new BrokerRegistrar(
                ports.store(),
                ports.controllerLoop(),
                brokerId,
                node.withHolds(ports.machine().holds()),
                (long) sessionTimeoutMs + GRACE_MS,
                ports.alarms());
        advertise = registrar::advertise;
        metadata.listen(image -> {
            checkController(image.controllerId());
            if (image.isLive(brokerId)) {
                live.complete(null);
                if (namesLastRun) {
                    Runnable clear = () -> {
                        if (namesLastRun) {
                            namesLastRun = false;
                            registrar.clearLastRun();
                            if (node.lostWrites()) {
                                logs.clearLostWrites();
                            }
                        }
                    };
                    ifControllerHasTopics(
                            logs, image, node.lostWrites() && hadTopics ? () -> ifOutOfUnknownIsrs(clear) : clear);
                }
            }
        });
        ports.store().children(StorePaths.TOPICS, topics -> {
            boolean none = topics.isDone() ? topics.value().isEmpty() : topics.failedWith(StoreError.NO_NODE);
            hadTopics = !none;
            if (!none) {
                metadata.expectTopics();
            }
            membership.join(registrar, control.controller(), registered -> onRegistered(registered, control));
        });
        return live;
    }

    /** A controller leaves out a topic whose node lacks its id, and so has not changed its ISRs yet. */
    private void ifControllerHasTopics(LogStore logs, MetadataImage image, Runnable action) {
        List<String> unknown = logs.logs().stream()
                .map(log -> log.partition().topic())
                .filter(topic -> image.topic(topic) == null)
                .distinct()
                .sorted()
                .toList();
        if (unknown.isEmpty()) {
            action.run();
            return;
        }
        new TopicFactReads(ports.store(), ports.controllerLoop()).read(unknown, stored -> {
            if (stored.values().stream().allMatch(topic -> topic.node() == null || topic.deleting())) {
                action.run();
            }
        });
    }

    /** No log names a left-out topic whose log is lost, so this looks at all topics that the image lacks. */
    private void ifOutOfUnknownIsrs(Runnable action) {
        metadata.awaitComplete(
                IMAGE_TIMEOUT_MS,
                () -> ports.store().children(StorePaths.TOPICS, orRetry(action, names -> {
                    List<String> unknown = names.stream()
                            .filter(name -> metadata.image().topic(name) == null)
                            .flatMap(name -> Stream.of(StorePaths.topic(name), StorePaths.deletion(name)))
                            .toList();
                    StoreTree.read(ports.store(), unknown, Set.of(), orRetry(action, nodes -> {
                        if (nodes.keySet().stream().noneMatch(path -> countsAsInSync(nodes, path))) {
                            action.run();
                        }
                    }));
                })));
    }

    private <T> Consumer<Outcome<T>> orRetry(Runnable action, Consumer<T> next) {
        return read -> {
            if (read.isDone()) {
                next.accept(read.value());
            } else if (namesLastRun) {
                ports.controllerLoop().schedule(RETRY_MS, () -> ifOutOfUnknownIsrs(action));
            }
        };
    }

    private boolean countsAsInSync(Map<String, StoredNode> nodes, String path) {
        return StorePaths.partitionOfState(path)
                .filter(id -> !nodes.containsKey(StorePaths.deletion(id.topic())))
                .map(id -> Outcome.done(Objects.requireNonNull(nodes.get(path)))
                        .map(state -> PartitionStateNode.decode(id, state)))
                .filter(state -> state.isDone() && state.value().isr().contains(brokerId))
                .isPresent();
    }

    /** Only a registered broker learns the controller's protocol. One that serves clients already keeps running. */
    private void checkController(int controllerId) {
        if (!metadata.isControllerTooOld()) {
            ports.alarms().clear(OLD_CONTROLLER);
            return;
        }
        String problem = "the controller, broker %d, runs with an %s below %s"
                .formatted(controllerId, InterBrokerProtocol.KEY, InterBrokerProtocol.LOWEST);
        if (!live.isDone()) {
            // The registration would keep Kafka from taking this broker's place again until the session expires.
            membership.leave();
            ports.store().close();
            live.completeExceptionally(new StartupException(problem + ". " + InterBrokerProtocol.REMEDY));
        } else if (!live.isCompletedExceptionally()) {
            ports.alarms().raise(OLD_CONTROLLER, Alarm.Level.WARNING, problem, InterBrokerProtocol.REMEDY + ".");
        }
    }

    /** Changes the advertised listeners; after {@link #begin}. */
    void advertise(List<Endpoint> endpoints) {
        advertise.accept(endpoints);
    }

    private void onRegistered(Outcome<BrokerRegistration> registered, ControlPlane control) {
        if (registered.isDone()) {
            metadata.onRegistered(registered.value().epoch());
            control.onRegistered();
        } else {
            live.completeExceptionally(new StartupException(
                    registered instanceof Outcome.Refused<?> refused ? refused.detail() : registered.toString()));
        }
    }
}
