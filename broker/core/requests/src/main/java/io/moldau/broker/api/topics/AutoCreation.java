package io.moldau.broker.api.topics;

import io.moldau.broker.control.Forwarder;
import io.moldau.broker.coordinator.topics.InternalTopics;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.quota.RequestQuotas;
import io.moldau.config.TopicCreationConfig;
import io.moldau.controller.active.Controller;
import io.moldau.controller.policy.NewTopic;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.CreateTopicsRequest;
import io.moldau.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.moldau.protocol.message.CreateTopicsRequest.CreatableTopicConfig;
import io.moldau.protocol.message.CreateTopicsResponse;
import io.moldau.protocol.security.Principal;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates topics that clients request metadata for, if the configuration allows it, and the internal topics that
 * brokers need. Any thread may call. The controller creates each topic once, however many requests there are. The
 * number of topics being created is bounded, so that a client that invents names cannot flood the cluster. Nothing is
 * created before this broker has metadata: the topic may exist, and the number of brokers is unknown.
 */
public final class AutoCreation {

    private static final Logger LOG = LoggerFactory.getLogger(AutoCreation.class);
    static final int MAX_IN_FLIGHT = 100;

    /** The client of a policy for the internal topics, which no single client asks for. */
    private static final String BROKER = "broker";

    private static final int TIMEOUT_MS = 5_000;

    /**
     * The last version of CreateTopics that quotas never reject, so a default quota cannot block the broker (KIP-599).
     */
    private static final int PERMISSIVE_VERSION = 5;

    private final TopicCreationConfig config;
    private final Controller controller;
    private final Forwarder forwarder;
    private final Supplier<MetadataImage> image;
    private final @Nullable TopicWriter writer;
    private final AtomicInteger inFlight = new AtomicInteger();

    /** @param image the current cluster metadata; any thread */
    public AutoCreation(
            TopicCreationConfig config, Controller controller, Forwarder forwarder, Supplier<MetadataImage> image) {
        this(config, controller, forwarder, image, null);
    }

    /** @param writer creates the topics in place of the controller, on a broker with an authorizer or a policy; else null */
    public AutoCreation(
            TopicCreationConfig config,
            Controller controller,
            Forwarder forwarder,
            Supplier<MetadataImage> image,
            @Nullable TopicWriter writer) {
        this.config = config;
        this.controller = controller;
        this.forwarder = forwarder;
        this.image = image;
        this.writer = writer;
    }

    /** Whether clients' requests create topics, as far as this broker can know that they do not exist. */
    boolean isEnabled() {
        return config.autoCreate() && image.get().isComplete();
    }

    /**
     * Requests a topic that a client's request names; false when auto-creation is off, or when too many topics are
     * being created.
     */
    public boolean request(Principal client, String name, RequestQuotas quotas) {
        if (!config.autoCreate()) {
            return false;
        } else if (name.equals(InternalTopics.OFFSETS)) {
            return requestOffsets();
        }
        return name.equals(InternalTopics.TRANSACTIONS)
                ? requestTransactions()
                : create(client.toString(), ordinary(name), quotas);
    }

    /** The error for a topic that is requested: that of a policy which has refused it a moment ago, or one to retry. */
    public ErrorCode errorOfRequested(String name) {
        ErrorCode refusal = writer == null ? null : writer.lastRefusal(name);
        return refusal == null ? ErrorCode.LEADER_NOT_AVAILABLE : refusal;
    }

    /** Requests the topic of the group coordinators; false when too many topics are being created. */
    public boolean requestOffsets() {
        return create(
                BROKER,
                internal(InternalTopics.OFFSETS, config.offsets(), Map.of("compression.type", "producer")),
                RequestQuotas.NONE);
    }

    /** Requests the topic of the transaction coordinators; false when too many topics are being created. */
    public boolean requestTransactions() {
        TopicCreationConfig.Internal wanted = config.transactions();
        int minIsr = config.growsInternal() ? Math.min(wanted.minIsr(), replicas(wanted)) : wanted.minIsr();
        // Whatever the default is: an unclean election could undo the decision on a transaction.
        Map<String, String> more = Map.of(
                "unclean.leader.election.enable", "false",
                "compression.type", "uncompressed",
                "min.insync.replicas", Integer.toString(minIsr));
        return create(BROKER, internal(InternalTopics.TRANSACTIONS, wanted, more), RequestQuotas.NONE);
    }

    /** Requests a topic for dead letters, with the default size and these settings; does nothing at the limit. */
    public void requestDeadLetters(String name, Map<String, String> configs) {
        create(
                BROKER,
                new NewTopic(name, config.partitions(), config.replicationFactor(), Map.of(), configs),
                RequestQuotas.NONE);
    }

    private NewTopic ordinary(String name) {
        return new NewTopic(name, config.partitions(), config.replicationFactor(), Map.of(), Map.of());
    }

    private NewTopic internal(String name, TopicCreationConfig.Internal wanted, Map<String, String> more) {
        Map<String, String> configs = new TreeMap<>(more);
        configs.put("cleanup.policy", "compact");
        configs.put("segment.bytes", Integer.toString(wanted.segmentBytes()));
        return new NewTopic(name, wanted.partitions(), replicas(wanted), Map.of(), configs);
    }

    /** A topic that grows starts with fewer replicas rather than leave a small cluster without coordinators. */
    private int replicas(TopicCreationConfig.Internal wanted) {
        int live = Math.max(1, image.get().brokers().size());
        return config.growsInternal() ? Math.min(wanted.maxReplicationFactor(), live) : wanted.maxReplicationFactor();
    }

    private boolean create(String client, NewTopic topic, RequestQuotas quotas) {
        if (!image.get().isComplete()) {
            return false;
        }
        if (inFlight.incrementAndGet() > MAX_IN_FLIGHT) {
            inFlight.decrementAndGet();
            return false;
        }
        if (writer != null) {
            writer.create(client, topic, image.get(), (error, message) -> {
                inFlight.decrementAndGet();
                report(topic, quotas, error, message);
            });
        } else if (forwarder.isElsewhere()) {
            forward(topic, quotas);
        } else {
            createHere(topic, quotas);
        }
        return true;
    }

    private void createHere(NewTopic topic, RequestQuotas quotas) {
        controller.createTopics(List.of(topic), false, answer -> {
            inFlight.decrementAndGet();
            answer.map(results -> results.get(0))
                    .ifPresent(result -> report(topic, quotas, result.error(), result.message()));
        });
    }

    private void forward(NewTopic topic, RequestQuotas quotas) {
        CreateTopicsRequest request = CreateTopicsRequest.builder()
                .topics(List.of(CreatableTopic.builder()
                        .name(topic.name())
                        .numPartitions(topic.partitions())
                        .replicationFactor((short) topic.replicationFactor())
                        .configs(topic.configs().entrySet().stream()
                                .map(entry -> new CreatableTopicConfig(entry.getKey(), entry.getValue()))
                                .toList())
                        .build()))
                .timeoutMs(TIMEOUT_MS)
                .build();
        forwarder.forward(request, PERMISSIVE_VERSION, TIMEOUT_MS, new Forwarder.Listener() {
            @Override
            public void onAnswer(ApiMessage response) {
                inFlight.decrementAndGet();
                ((CreateTopicsResponse) response)
                        .topics()
                        .forEach(created ->
                                report(topic, quotas, ErrorCode.of(created.errorCode()), created.errorMessage()));
            }

            @Override
            public void onUnsent() {
                inFlight.decrementAndGet();
            }

            @Override
            public void onLost() {
                inFlight.decrementAndGet();
            }
        });
    }

    private static void report(NewTopic topic, RequestQuotas quotas, ErrorCode error, @Nullable String message) {
        if (error == ErrorCode.NONE) {
            LOG.info("auto-created topic {}", topic.name());
            quotas.admitMutations(topic.partitions());
        } else if (error != ErrorCode.TOPIC_ALREADY_EXISTS) {
            LOG.warn("cannot auto-create topic {}: {}", topic.name(), message);
        }
    }
}
