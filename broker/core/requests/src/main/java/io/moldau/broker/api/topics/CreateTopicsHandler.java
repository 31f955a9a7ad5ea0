package io.moldau.broker.api.topics;

import io.moldau.broker.api.Duplicates;
import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.api.configs.TieringRules;
import io.moldau.broker.metadata.CurrentBrokerConfig;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.broker.network.Request;
import io.moldau.broker.quota.RequestQuotas;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.config.ConfigEntry;
import io.moldau.config.TopicConfig;
import io.moldau.controller.active.Controller;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.controller.policy.NewTopic;
import io.moldau.controller.policy.Result;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.CreateTopicsRequest;
import io.moldau.protocol.message.CreateTopicsRequest.CreatableReplicaAssignment;
import io.moldau.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.moldau.protocol.message.CreateTopicsRequest.CreatableTopicConfig;
import io.moldau.protocol.message.CreateTopicsResponse;
import io.moldau.protocol.message.CreateTopicsResponse.CreatableTopicConfigs;
import io.moldau.protocol.message.CreateTopicsResponse.CreatableTopicResult;
import io.moldau.protocol.message.MetadataLog;
import io.moldau.protocol.security.Principal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Asks the controller to create topics, and answers when this broker's metadata has their leaders, so that the client's
 * next request finds the topics, or when the request times out. This handler checks the request itself; the controller
 * checks it against the cluster's state.
 */
public final class CreateTopicsHandler implements PermittingHandler<CreateTopicsRequest, CreateTopicsHandler.Denied> {

    private static final int DEFAULT = -1;

    private final Controller controller;
    private final CurrentBrokerConfig config;
    private final MetadataCache metadata;
    private final @Nullable TopicPolicy policy;
    private final TieringRules tiering;

    public CreateTopicsHandler(Controller controller, CurrentBrokerConfig config, MetadataCache metadata) {
        this(controller, config, metadata, null);
    }

    /** Creates only the topics that {@code policy} accepts, if there is one. */
    public CreateTopicsHandler(
            Controller controller, CurrentBrokerConfig config, MetadataCache metadata, @Nullable TopicPolicy policy) {
        this(controller, config, metadata, policy, TieringRules.NONE);
    }

    /** Creates tiered topics as well, where {@code tiering} allows them. */
    public CreateTopicsHandler(
            Controller controller,
            CurrentBrokerConfig config,
            MetadataCache metadata,
            @Nullable TopicPolicy policy,
            TieringRules tiering) {
        this.tiering = tiering;
        this.policy = policy;
        this.controller = controller;
        this.config = config;
        this.metadata = metadata;
    }

    /** The topics that a client may not create, and those whose settings it may not see. */
    public record Denied(Set<String> creation, Set<String> settings) {}

    @Override
    public Denied permit(Access access, Request request, CreateTopicsRequest message) {
        return new Denied(
                access.allowsQuietly(Permission.CREATE_IN_CLUSTER)
                        ? Set.of()
                        : access.denied(Permission.CREATE_TOPIC, message.topics(), CreatableTopic::name),
                message.topics().stream()
                        .map(CreatableTopic::name)
                        .filter(name -> !access.allowsQuietly(Permission.DESCRIBE_TOPIC_CONFIGS, name))
                        .collect(Collectors.toSet()));
    }

    @Override
    public void handle(Request request, CreateTopicsRequest message, Denied denied) {
        answer(request.identity().principal(), denied, request.quotas(), message, request::respond);
    }

    /**
     * Answers exactly once, immediately or on the controller's loop; each name gets one result, in the order of the
     * request.
     */
    public void answer(
            Principal client,
            Denied denied,
            RequestQuotas quotas,
            CreateTopicsRequest message,
            Consumer<CreateTopicsResponse> respond) {
        Set<String> duplicates = Duplicates.in(
                message.topics().stream().map(CreatableTopic::name).toList());
        Map<String, CreatableTopicResult> results = new LinkedHashMap<>();
        List<NewTopic> wanted = new ArrayList<>();

        for (CreatableTopic topic : message.topics()) {
            String name = topic.name();
            results.put(name, failed(name, ErrorCode.NOT_CONTROLLER, ErrorCode.NOT_CONTROLLER.message()));
            if (name.equals(MetadataLog.TOPIC)) {
                results.put(
                        name,
                        failed(name, ErrorCode.INVALID_REQUEST, "this name is reserved for the cluster's metadata"));
                continue;
            }
            if (duplicates.contains(name)) {
                results.put(name, failed(name, ErrorCode.INVALID_REQUEST, "the request names this topic twice"));
                continue;
            }
            if (denied.creation().contains(name)) {
                results.put(
                        name,
                        failed(name, ErrorCode.TOPIC_AUTHORIZATION_FAILED, "not authorised to create this topic"));
                continue;
            }
            Result<NewTopic> parsed = parse(topic);
            if (parsed.value() == null) {
                results.put(name, failed(name, parsed.error(), parsed.message()));
            } else {
                wanted.add(parsed.value());
            }
        }
        if (wanted.isEmpty()) {
            respond.accept(response(results));
            return;
        }
        creation(client, quotas, message.validateOnly()).accept(wanted, answer -> {
            List<TopicImage> created = new ArrayList<>();
            answer.ifPresent(outcomes -> {
                for (int i = 0; i < wanted.size(); i++) {
                    results.put(wanted.get(i).name(), result(denied, wanted.get(i), outcomes.get(i)));
                    TopicImage topic = outcomes.get(i).value();
                    if (topic != null && !message.validateOnly()) {
                        created.add(topic);
                    }
                }
            });
            metadata.await(
                    image -> created.stream().allMatch(topic -> isServed(image, topic)), message.timeoutMs(), shown -> {
                        created.stream()
                                .filter(topic -> !shown && !isServed(metadata.image(), topic))
                                .forEach(topic -> results.put(topic.name(), timedOut(topic.name())));
                        respond.accept(response(results));
                    });
        });
    }

    private TopicPolicy.Creation creation(Principal client, RequestQuotas quotas, boolean validateOnly) {
        TopicPolicy.Creation real = (topics, answered) -> ControllerMutations.<NewTopic, TopicImage>submit(
                validateOnly ? RequestQuotas.NONE : quotas,
                topics,
                this::newPartitions,
                (admitted, done) -> controller.createTopics(admitted, validateOnly, done),
                answered);
        return policy == null
                ? real
                : policy.guard(client.toString(), (topics, done) -> controller.createTopics(topics, true, done), real);
    }

    private int newPartitions(NewTopic topic) {
        return metadata.image().topic(topic.name()) != null
                ? 0
                : Math.max(topic.partitions(), topic.assignments().size());
    }

    private static boolean isServed(MetadataImage image, TopicImage topic) {
        TopicMetadata known = image.topic(topic.id());
        return known != null && known.isLed(topic.partitions().size());
    }

    private static CreatableTopicResult timedOut(String name) {
        return failed(name, ErrorCode.REQUEST_TIMED_OUT, "the topic is created, but its leaders are not known yet");
    }

    private Result<NewTopic> parse(CreatableTopic topic) {
        Map<String, String> configs = new HashMap<>();
        for (CreatableTopicConfig setting : topic.configs()) {
            if (setting.value() == null) {
                return Result.rejected(ErrorCode.INVALID_CONFIG, setting.name() + " has no value");
            }
            Optional<String> problem = TopicConfig.problemOf(setting.name(), setting.value());
            if (problem.isPresent()) {
                return Result.rejected(ErrorCode.INVALID_CONFIG, problem.get());
            } else if (configs.put(setting.name(), setting.value()) != null) {
                return Result.rejected(ErrorCode.INVALID_REQUEST, setting.name() + " is set twice");
            }
        }
        Optional<String> contradiction = TopicConfig.contradictionIn(configs, config.get())
                .or(() -> tiering.problemOfNew(topic.name(), configs, metadata.image()));
        if (contradiction.isPresent()) {
            return Result.rejected(ErrorCode.INVALID_CONFIG, contradiction.get());
        }
        Map<Integer, List<Integer>> assignments = new HashMap<>();
        for (CreatableReplicaAssignment assignment : topic.assignments()) {
            if (assignments.put(assignment.partitionIndex(), List.copyOf(assignment.brokerIds())) != null) {
                return Result.rejected(
                        ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                        "partition " + assignment.partitionIndex() + " is assigned twice");
            }
        }
        boolean unassigned = assignments.isEmpty();
        int partitions = topic.numPartitions() == DEFAULT && unassigned
                ? config.get().topicCreation().partitions()
                : topic.numPartitions();
        int replicationFactor = topic.replicationFactor() == DEFAULT && unassigned
                ? config.get().topicCreation().replicationFactor()
                : topic.replicationFactor();
        return Result.of(new NewTopic(topic.name(), partitions, replicationFactor, assignments, configs));
    }

    private CreatableTopicResult result(Denied denied, NewTopic wanted, Result<TopicImage> outcome) {
        TopicImage topic = outcome.value();
        if (topic == null) {
            return failed(wanted.name(), outcome.error(), outcome.message());
        }
        if (denied.settings().contains(topic.name())) {
            return CreatableTopicResult.builder()
                    .name(topic.name())
                    .topicId(topic.id())
                    .topicConfigErrorCode(ErrorCode.TOPIC_AUTHORIZATION_FAILED.code())
                    .errorMessage(null)
                    .build();
        }
        List<CreatableTopicConfigs> configs =
                TopicConfig.ofStored(wanted.configs(), config.get(), ignored -> {}).settings().entries().stream()
                        .map(CreateTopicsHandler::describe)
                        .toList();
        return CreatableTopicResult.builder()
                .name(topic.name())
                .topicId(topic.id())
                .numPartitions(topic.partitions().size())
                .replicationFactor((short)
                        topic.partitions().values().iterator().next().replicas().size())
                .configs(configs)
                .errorMessage(null)
                .build();
    }

    private static CreatableTopicConfigs describe(ConfigEntry entry) {
        return CreatableTopicConfigs.builder()
                .name(entry.key().name())
                .value(entry.value())
                .configSource(entry.source().code())
                .isSensitive(entry.key().sensitive())
                .build();
    }

    private static CreatableTopicResult failed(String name, ErrorCode error, @Nullable String message) {
        return CreatableTopicResult.builder()
                .name(name)
                .errorCode(error.code())
                .errorMessage(message)
                .build();
    }

    private static CreateTopicsResponse response(Map<String, CreatableTopicResult> results) {
        return CreateTopicsResponse.builder()
                .topics(List.copyOf(results.values()))
                .build();
    }
}
