package io.moldau.broker.startup;

import io.moldau.config.BrokerConfig;
import io.moldau.config.Endpoint;
import io.moldau.config.InterBrokerProtocol;
import io.moldau.controller.active.BrokerReader;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.store.FeatureNode;
import io.moldau.controller.store.MetadataStore;
import io.moldau.protocol.api.ClientSoftware;
import io.moldau.protocol.message.ApiVersionsRequest;
import io.moldau.protocol.message.ApiVersionsResponse;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.OldestReleases;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcChannel;
import io.moldau.protocol.transport.client.RpcFailure;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out which releases of Kafka the cluster has, before this broker opens its logs and registers. On the controller
 * loop; used once.
 */
public final class KafkaVersionCheck {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaVersionCheck.class);

    /** A broker that hangs, or whose registration outlives it, must not prevent the start. */
    private static final int TIMEOUT_MS = 5_000;

    private static final long RETRY_MS = 100;

    private final int brokerId;
    private final String listener;
    private final MetadataStore store;
    private final Dialer dialer;
    private final CompletableFuture<Void> checked = new CompletableFuture<>();

    private KafkaVersionCheck(int brokerId, String listener, MetadataStore store, Dialer dialer) {
        this.brokerId = brokerId;
        this.listener = listener;
        this.store = store;
        this.dialer = dialer;
    }

    /**
     * The settings of a broker's file, with the {@code inter.broker.protocol.version} of an old cluster if the file has
     * none: there it means the release of the Kafka broker that the file was written for. Kafka 2.8 serves a topic as if
     * each record had the topic's {@code message.format.version}, so no leader may ignore that setting.
     */
    public static CompletableFuture<BrokerConfig> completed(BrokerConfig file, MetadataStore store, Loop loop) {
        CompletableFuture<BrokerConfig> done = new CompletableFuture<>();
        if (file.zooKeeper().embedded() || file.settings().isSet(InterBrokerProtocol.KEY)) {
            done.complete(file);
        } else {
            complete(file, store, loop, done);
        }
        return done;
    }

    private static void complete(
            BrokerConfig file, MetadataStore store, Loop loop, CompletableFuture<BrokerConfig> done) {
        store.read(FeatureNode.PATH, read -> {
            if (!read.isDone()) {
                loop.schedule(RETRY_MS, () -> complete(file, store, loop, done));
            } else if (read.value().filter(FeatureNode::isOfOldController).isPresent()) {
                LOG.info(
                        "takes {}={}: the key is not set, and the cluster's last Kafka controller ran with a value below 3.3",
                        InterBrokerProtocol.KEY,
                        OldestReleases.KAFKA);
                Map<String, String> properties = new HashMap<>(file.settings().explicit());
                properties.put(InterBrokerProtocol.KEY, OldestReleases.KAFKA);
                done.complete(BrokerConfig.of(properties));
            } else {
                done.complete(file);
            }
        });
    }

    /** Completes with a {@link StartupException} if a broker answers that is too old. */
    public static CompletableFuture<Void> check(int brokerId, BrokerConfig config, MetadataStore store, Dialer dialer) {
        if (!config.usesZooKeeper()) {
            return CompletableFuture.completedFuture(null);
        }
        KafkaVersionCheck check =
                new KafkaVersionCheck(brokerId, config.network().interBrokerListener(), store, dialer);
        check.read();
        return check.checked;
    }

    private void read() {
        BrokerReader.read(store, MetadataStore.NO_WATCH, registered -> {
            if (registered.isDone()) {
                ask(registered.value().values());
            } else {
                dialer.loop().schedule(RETRY_MS, this::read);
            }
        });
    }

    private void ask(Collection<BrokerRegistration> registered) {
        List<Probe> probes = registered.stream()
                .filter(other -> !other.isMoldau() && other.id() != brokerId)
                .flatMap(other -> other.endpoint(listener).map(at -> new Probe(other.id(), at)).stream())
                .toList();
        Gather.each(dialer.loop(), probes, Probe::run, (List<Optional<String>> answers) -> {
            List<String> old = answers.stream().flatMap(Optional::stream).toList();
            if (old.isEmpty()) {
                checked.complete(null);
            } else {
                checked.completeExceptionally(new StartupException("the cluster has brokers older than Kafka "
                        + OldestReleases.KAFKA + ": " + String.join(", ", old) + ". " + OldestReleases.KAFKA_REMEDY));
            }
        });
    }

    /** One connection with one request. */
    private final class Probe implements RpcChannel.Listener, RpcCallback<ApiVersionsResponse> {
        private final String name;
        private final Endpoint endpoint;
        private Consumer<Optional<String>> done = tooOld -> {};
        private Loop.Timer limit = () -> {};
        private @Nullable RpcChannel channel;
        private @Nullable ApiVersionsResponse answer;

        Probe(int id, Endpoint endpoint) {
            this.name = "broker " + id + " at " + endpoint.address();
            this.endpoint = endpoint;
        }

        /** @param tooOld receives the name of the broker if it is too old */
        void run(Consumer<Optional<String>> tooOld) {
            done = tooOld;
            limit = dialer.loop().schedule(TIMEOUT_MS, this::close);
            channel = RpcChannel.open(dialer, endpoint.address(), this);
        }

        @Override
        public void onReady() {
            ApiVersionsRequest request = ApiVersionsRequest.builder()
                    .clientSoftwareName(ClientSoftware.NAME)
                    .clientSoftwareVersion(ClientSoftware.VERSION)
                    .build();
            if (channel != null) {
                channel.send(Call.of(request, ApiVersionsResponse.class, TIMEOUT_MS, this));
            }
        }

        @Override
        public void onResponse(ApiVersionsResponse response, int version) {
            answer = response;
            close();
        }

        @Override
        public void onFailure(RpcFailure failure) {
            close();
        }

        private void close() {
            if (channel != null) {
                channel.close();
            }
        }

        @Override
        public void onEnd(@Nullable Throwable cause) {
            limit.cancel();
            if (answer == null) {
                LOG.warn("{} does not answer, so its release of Kafka is unknown", name);
            }
            done.accept(answer == null || OldestReleases.isSupported(answer) ? Optional.empty() : Optional.of(name));
        }
    }
}
