package io.moldau.broker.api.topics;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.coordinator.topics.InternalTopics;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.broker.network.Request;
import io.moldau.broker.quota.RequestQuotas;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.controller.policy.TopicNames;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.MetadataLog;
import io.moldau.protocol.message.MetadataRequest;
import io.moldau.protocol.message.MetadataRequest.MetadataRequestTopic;
import io.moldau.protocol.message.MetadataResponse;
import io.moldau.protocol.message.MetadataResponse.MetadataResponseBroker;
import io.moldau.protocol.message.MetadataResponse.MetadataResponseTopic;
import io.moldau.protocol.security.Principal;
import io.moldau.protocol.security.acl.ResourceType;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Answers Metadata: the live brokers, the topics and their leaders; may create an unknown topic. */
public final class MetadataHandler implements ApiHandler<MetadataRequest> {

    /** From this version on a request may name a topic by its id. */
    private static final int FIRST_VERSION_BY_ID = 12;

    private final MetadataCache metadata;
    private final String clusterId;
    private final AutoCreation autoCreation;

    public MetadataHandler(MetadataCache metadata, String clusterId, AutoCreation autoCreation) {
        this.metadata = metadata;
        this.clusterId = clusterId;
        this.autoCreation = autoCreation;
    }

    @Override
    public void handle(Request request, MetadataRequest message) {
        int version = request.header().apiVersion();
        request.decide(
                access -> draft(access, message, version, request.listener()),
                draft -> request.respond(complete(draft, request.identity().principal(), request.quotas())));
    }

    /** A response without its topics, the topics as they are now, and the unknown ones that the client may create. */
    record Draft(MetadataResponse.Builder response, List<MetadataResponseTopic> topics, Set<String> creatable) {}

    /** Changes nothing. The response has the addresses of {@code listener}. */
    Draft draft(Access access, MetadataRequest message, int version, String listener) {
        MetadataImage image = metadata.image();
        Set<String> creatable = new HashSet<>();
        List<MetadataResponseTopic> topics = topics(image, message, version, listener, access, creatable);
        MetadataResponse.Builder response = MetadataResponse.builder()
                .brokers(brokers(image, listener))
                .clusterId(clusterId)
                .controllerId(image.controllerId())
                .clusterAuthorizedOperations(
                        message.includeClusterAuthorizedOperations()
                                ? access.clusterOperations()
                                : Access.NOT_REQUESTED);
        return new Draft(response, topics, creatable);
    }

    /** Requests the creation of the unknown topics. */
    MetadataResponse complete(Draft draft, Principal client, RequestQuotas quotas) {
        List<MetadataResponseTopic> topics = new ArrayList<>(draft.topics());
        topics.replaceAll(topic -> {
            String name = topic.name();
            return name != null && draft.creatable().contains(name) && autoCreation.request(client, name, quotas)
                    ? failed(autoCreation.errorOfRequested(name), name, Uuid.ZERO)
                    : topic;
        });
        return draft.response().topics(topics).build();
    }

    @Override
    public ApiMessage failure(MetadataRequest message, ApiException error) {
        List<MetadataRequestTopic> requested = message.topics() == null ? List.of() : message.topics();
        return MetadataResponse.builder()
                .errorCode(error.error().code())
                .topics(requested.stream()
                        .map(topic -> failed(error.error(), topic.name() == null ? "" : topic.name(), topic.topicId()))
                        .toList())
                .build();
    }

    private static List<MetadataResponseBroker> brokers(MetadataImage image, String listener) {
        List<MetadataResponseBroker> brokers = new ArrayList<>();
        image.brokers()
                .values()
                .forEach(broker -> broker.endpoint(listener)
                        .ifPresent(endpoint -> brokers.add(MetadataResponseBroker.builder()
                                .nodeId(broker.id())
                                .host(endpoint.host())
                                .port(endpoint.port())
                                .rack(broker.rack())
                                .build())));
        return brokers;
    }

    private List<MetadataResponseTopic> topics(
            MetadataImage image,
            MetadataRequest message,
            int version,
            String listener,
            Access access,
            Set<String> creatable) {
        TopicDescriber describer = new TopicDescriber(
                image,
                listener,
                version,
                name -> message.includeTopicAuthorizedOperations()
                        ? access.operations(ResourceType.TOPIC, name)
                        : Access.NOT_REQUESTED);
        List<MetadataRequestTopic> requested = message.topics();
        // Version 0 has no null: an empty list means every topic.
        if (requested == null || (version == 0 && requested.isEmpty())) {
            return image.topics().values().stream()
                    .filter(topic -> access.allowsQuietly(Permission.DESCRIBE_TOPIC, topic.name()))
                    .map(describer::describe)
                    .toList();
        }
        List<MetadataResponseTopic> answers = new ArrayList<>(requested.size());
        Set<String> names = new HashSet<>();
        Set<Uuid> ids = new HashSet<>();
        for (MetadataRequestTopic topic : requested) {
            // Describes each topic once, however often the request names it: the description may be a thousand times as
            // long as the name.
            if (nameOf(topic) == null ? ids.add(topic.topicId()) : names.add(topic.name())) {
                answers.add(
                        topic(image, describer, topic, version, message.allowAutoTopicCreation(), access, creatable));
            }
        }
        return answers;
    }

    /** Null for a topic that is requested by its id; Kafka's Java client then sends an empty name. */
    private static @Nullable String nameOf(MetadataRequestTopic requested) {
        return requested.topicId().equals(Uuid.ZERO) ? requested.name() : null;
    }

    private MetadataResponseTopic topic(
            MetadataImage image,
            TopicDescriber describer,
            MetadataRequestTopic requested,
            int version,
            boolean mayCreate,
            Access access,
            Set<String> creatable) {
        String name = nameOf(requested);
        if (name == null && version < FIRST_VERSION_BY_ID) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "requests can name topics by id only from version 12 on");
        }
        TopicMetadata topic = name == null ? image.topic(requested.topicId()) : image.topic(name);
        String resource = topic == null ? name : topic.name();
        if (resource != null && !access.allows(Permission.DESCRIBE_TOPIC, resource)) {
            // Repeats only what the client sent: it learns neither the name for an id nor whether a name exists.
            return MetadataResponseTopic.builder()
                    .errorCode(ErrorCode.TOPIC_AUTHORIZATION_FAILED.code())
                    .name(name)
                    .topicId(name == null ? requested.topicId() : Uuid.ZERO)
                    .build();
        } else if (topic != null) {
            return describer.describe(topic);
        } else if (name == null) {
            return failed(ErrorCode.UNKNOWN_TOPIC_ID, null, requested.topicId());
        } else if (mayCreate
                && autoCreation.isEnabled()
                && !access.allowsQuietly(Permission.CREATE_IN_CLUSTER)
                && !access.allows(Permission.CREATE_TOPIC, name)) {
            return failed(ErrorCode.TOPIC_AUTHORIZATION_FAILED, name, Uuid.ZERO);
        } else if (TopicNames.problemOf(name).isPresent()) {
            return failed(ErrorCode.INVALID_TOPIC_EXCEPTION, name, Uuid.ZERO);
        } else if (mayCreate && !name.equals(MetadataLog.TOPIC)) {
            creatable.add(name);
        }
        return failed(image.unknownTopicError(), name, Uuid.ZERO);
    }

    private static MetadataResponseTopic failed(ErrorCode error, @Nullable String name, Uuid id) {
        return MetadataResponseTopic.builder()
                .errorCode(error.code())
                .name(name)
                .topicId(id)
                .isInternal(name != null && InternalTopics.contains(name))
                .build();
    }
}
