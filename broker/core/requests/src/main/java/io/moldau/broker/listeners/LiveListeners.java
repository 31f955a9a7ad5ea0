package io.moldau.broker.listeners;

import io.moldau.broker.metadata.CurrentBrokerConfig;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.network.SocketServer;
import io.moldau.broker.network.authentication.ListenerChange;
import io.moldau.broker.network.authentication.Listeners;
import io.moldau.broker.network.authentication.OpenListeners;
import io.moldau.config.BrokerConfig;
import io.moldau.config.ConfigException;
import io.moldau.config.Endpoint;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Opens a broker's listeners, and keeps them, their certificates and their advertised addresses as the stored settings
 * want them (KIP-226). A setting of the listeners is in force only once it is applied here. One that cannot be applied
 * raises an alarm, and is tried again. On the controller loop, which runs one step at a time in the background.
 */
public final class LiveListeners implements OpenListeners {

    /** The alarm of a broker whose listeners differ from its stored settings. */
    public static final String NOT_APPLIED = "listeners-not-applied";

    private static final int ANNOUNCEMENT_MS = 10_000;

    /** A removed listener still answers its requests, among them the one that has removed it. */
    private static final int LAST_RESPONSES_MS = 2 * ANNOUNCEMENT_MS;

    /**
     * What the listeners need of their broker.
     *
     * @param hostName of this machine; blocks
     */
    public record Context(
            int brokerId,
            CurrentBrokerConfig config,
            MetadataCache metadata,
            Supplier<String> hostName,
            Background background,
            Loop loop,
            Alarms alarms) {}

    private final Listeners listeners;
    private final Context context;
    private final CurrentBrokerConfig config;
    private volatile @Nullable SocketServer server;
    private volatile List<Endpoint> advertised = List.of();
    private Consumer<List<Endpoint>> register = endpoints -> {};

    /** The requests that wait for the next step. */
    private final List<Consumer<Optional<ApiException>>> waiting = new ArrayList<>();

    /** Null while a step runs, and before {@link #follow}. */
    private Loop.@Nullable Timer next;

    private boolean isOutdated;

    public LiveListeners(Listeners listeners, Context context) {
        this.listeners = listeners;
        this.context = context;
        this.config = context.config();
    }

    /**
     * Binds the listeners that are in force. Blocks; once, at the start.
     *
     * @throws UncheckedIOException if an address cannot be bound
     */
    public List<Endpoint> open(SocketServer unbound) {
        server = unbound;
        unbound.start(listeners.secured());
        listeners.logCertificates();
        advertised = resolve(config.get());
        return advertised;
    }

    /**
     * Applies each change from now on.
     *
     * @param toRegister receives the advertised listeners when they change
     */
    public void follow(Consumer<List<Endpoint>> toRegister) {
        register = toRegister;
        next = () -> {};
        config.listen(changed -> step());
        step();
    }

    /** The advertised listeners, with their hosts and ports; empty before they are open. Any thread. */
    public List<Endpoint> advertised() {
        return advertised;
    }

    @Override
    public void verify(BrokerConfig wanted) {
        ListenerChange change = ListenerChange.between(config.get(), wanted);
        for (Endpoint endpoint : change.opened()) {
            if (change.closed().stream().noneMatch(old -> old.port() == endpoint.port())) {
                try {
                    server().tryBinding(endpoint);
                } catch (UncheckedIOException e) {
                    throw new ConfigException(reason(e));
                }
            }
        }
    }

    @Override
    public void apply(Consumer<Optional<ApiException>> done) {
        waiting.add(done);
        step();
    }

    private void step() {
        Map<String, String> stored = config.storedOfListeners();
        boolean differs = !stored.equals(config.ofListeners());
        if (next == null) {
            isOutdated = true;
            return;
        } else if (!differs && waiting.isEmpty() && !listeners.hasCertificates()) {
            context.alarms().clear(NOT_APPLIED);
            return;
        }
        next.cancel();
        next = null;
        isOutdated = false;
        List<Consumer<Optional<ApiException>>> requests = List.copyOf(waiting);
        waiting.clear();
        BrokerConfig present = config.get();
        Supplier<BrokerConfig> wanted = config.withListeners(stored);
        context.background()
                .run(
                        () -> {
                            try {
                                return differs ? change(present, wanted.get()) : advertised;
                            } finally {
                                listeners.reload(present);
                            }
                        },
                        context.loop(),
                        (endpoints, error) -> {
                            if (endpoints != null) {
                                onApplied(stored, endpoints, requests);
                            } else {
                                onFailed(reason(Objects.requireNonNull(error)), requests);
                            }
                            next = context.loop().schedule(isOutdated ? 0 : Listeners.RELOAD_MS, this::step);
                        });
    }

    /** Changes all listeners or none, and returns the advertised ones. Blocks. */
    private List<Endpoint> change(BrokerConfig present, BrokerConfig wanted) {
        ListenerChange change = ListenerChange.between(present, wanted);
        Listeners loaded = listeners.load(wanted, change.opened());
        List<Endpoint> closed = change.closed().stream().map(this::onItsPort).toList();
        List<Endpoint> opened = change.opened().stream()
                .map(endpoint -> change.closed().contains(endpoint) ? onItsPort(endpoint) : endpoint)
                .toList();
        server().unbind(closed);
        List<Endpoint> endpoints;
        try {
            server().start(opened, loaded.secured());
            endpoints = resolve(wanted);
        } catch (UncheckedIOException e) {
            server().unbind(opened);
            loaded.discard();
            server().start(closed, listeners.secured());
            throw e;
        }
        listeners.replace(closed, loaded);
        server().disconnect(change.removed(), LAST_RESPONSES_MS);
        return endpoints;
    }

    /** An open listener with the port that it is bound to, also if it is configured with 0. */
    private Endpoint onItsPort(Endpoint endpoint) {
        return endpoint.resolved(() -> "", server().port(endpoint.listener()));
    }

    private List<Endpoint> resolve(BrokerConfig wanted) {
        return wanted.network().advertised().stream()
                .map(endpoint -> endpoint.resolved(context.hostName(), server().port(endpoint.listener())))
                .toList();
    }

    private void onApplied(
            Map<String, String> settings, List<Endpoint> endpoints, List<Consumer<Optional<ApiException>>> requests) {
        context.alarms().clear(NOT_APPLIED);
        config.putInForce(settings);
        if (!endpoints.equals(advertised)) {
            advertised = endpoints;
            register.accept(endpoints);
        }
        Optional<ApiException> unannounced = Optional.of(new ApiException(
                ErrorCode.REQUEST_TIMED_OUT,
                "the change is stored and the broker has registered " + endpoints + ", but the controller does not"
                        + " tell clients yet; one of Moldau 0.3.0 or older never does, until another is elected"));
        requests.forEach(done -> context.metadata()
                .await(this::announces, ANNOUNCEMENT_MS, met -> done.accept(met ? Optional.empty() : unannounced)));
    }

    private boolean announces(MetadataImage image) {
        BrokerRegistration own = image.brokers().get(context.brokerId());
        return own != null && Set.copyOf(own.endpoints()).equals(Set.copyOf(advertised));
    }

    private void onFailed(String reason, List<Consumer<Optional<ApiException>>> requests) {
        String problem = "the settings of the listeners are stored, but not applied: " + reason;
        context.alarms()
                .raise(
                        NOT_APPLIED,
                        Alarm.Level.WARNING,
                        problem,
                        "Correct them, or remove them with moldau config set --unset KEY --broker " + context.brokerId()
                                + "; the next start reads them, too.");
        requests.forEach(done -> done.accept(Optional.of(new ApiException(ErrorCode.INVALID_REQUEST, problem))));
    }

    private static String reason(Throwable error) {
        Throwable cause = error instanceof UncheckedIOException ? error.getCause() : null;
        return String.valueOf((cause == null ? error : cause).getMessage());
    }

    private SocketServer server() {
        return Objects.requireNonNull(server);
    }
}
