package io.moldau.broker.api.cluster;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.coordinator.topics.InternalTopics;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.broker.network.Request;
import io.moldau.broker.quota.RequestQuotas;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.config.TopicCreationConfig;
import io.moldau.controller.active.Controller;
import io.moldau.controller.policy.Result;
import io.moldau.controller.policy.TopicReference;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.DeleteTopicsRequest;
import io.moldau.protocol.message.DeleteTopicsRequest.DeleteTopicState;
import io.moldau.protocol.message.DeleteTopicsResponse;
import io.moldau.protocol.message.DeleteTopicsResponse.DeletableTopicResult;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks the controller to delete topics, and answers when they are gone or the request times out: after a successful
 * response a client can create a topic of the same name.
 */
public final class DeleteTopicsHandler implements ApiHandler<DeleteTopicsRequest> {

    private final Controller controller;
    private final Loop controllerLoop;
    private final MetadataCache metadata;
    private final TopicCreationConfig config;

    public DeleteTopicsHandler(
            Controller controller, Loop controllerLoop, MetadataCache metadata, TopicCreationConfig config) {
        this.controller = controller;
        this.controllerLoop = controllerLoop;
        this.metadata = metadata;
        this.config = config;
    }

    @Override
    public ApiKey api() {
        return ApiKey.DELETE_TOPICS;
    }

    @Override
    public void handle(Request request, DeleteTopicsRequest message) {
        answer(request.access(), request.quotas(), message, request.header().apiVersion(), request::respond);
    }

    /** Answers exactly once, immediately or on the controller's loop; the results are in the order of the request. */
    void answer(
            Access access,
            RequestQuotas quotas,
            DeleteTopicsRequest message,
            int version,
            Consumer<DeleteTopicsResponse> respond) {
        List<DeleteTopicState> requested = version >= DeleteTopicsRequest.TOPICS_SINCE
                ? message.topics()
                : message.topicNames().stream()
                        .map(name -> DeleteTopicState.builder().name(name).build())
                        .toList();
        List<Target> targets = targets(access, requested);
        List<Target> wanted = targets.stream()
                .filter(target -> target.error == ErrorCode.NONE)
                .toList();
        if (wanted.isEmpty()) {
            respond.accept(response(targets));
            return;
        }
        ControllerMutations.<TopicReference, String>submit(
                quotas,
                wanted.stream().map(Target::reference).toList(),
                topic -> ControllerMutations.partitionsOf(metadata.image(), topic.name()),
                controller::deleteTopics,
                answer -> {
                    for (int i = 0; i < wanted.size(); i++) {
                        if (answer.isEmpty()) {
                            wanted.get(i).fail(ErrorCode.NOT_CONTROLLER, ErrorCode.NOT_CONTROLLER.message());
                        } else {
                            Result<String> result = answer.get().get(i);
                            wanted.get(i).fail(result.error(), result.message());
                        }
                    }
                    new Completion(targets, respond).await(message.timeoutMs());
                });
    }

    private List<Target> targets(Access access, List<DeleteTopicState> requested) {
        MetadataImage image = metadata.image();
        List<Target> targets = new ArrayList<>(requested.size());
        for (DeleteTopicState topic : requested) {
            targets.add(target(access, image, topic));
        }
        Set<String> duplicates = Duplicates.in(targets.stream()
                .map(Target::name)
                .filter(name -> !name.isEmpty())
                .toList());
        for (Target target : targets) {
            if (target.error == ErrorCode.NONE && !access.allows(Permission.DELETE_TOPIC, target.name())) {
                target.fail(ErrorCode.TOPIC_AUTHORIZATION_FAILED, "not authorised to delete this topic");
            } else if (duplicates.contains(target.name())) {
                target.fail(ErrorCode.INVALID_REQUEST, "the request names this topic twice");
            } else if (target.error == ErrorCode.NONE && !config.deletable()) {
                target.fail(ErrorCode.TOPIC_DELETION_DISABLED, "delete.topic.enable=false forbids this");
            } else if (target.error == ErrorCode.NONE && InternalTopics.contains(target.name())) {
                target.fail(
                        ErrorCode.INVALID_TOPIC_EXCEPTION,
                        "brokers keep their own state in this topic, such as the offsets of all groups; Moldau "
                                + "never deletes it");
            }
        }
        return targets;
    }

    private static Target target(Access access, MetadataImage image, DeleteTopicState topic) {
        boolean byId = !topic.topicId().equals(Uuid.ZERO);
        if (topic.name() != null) {
            Target target = new Target(topic.name(), Uuid.ZERO);
            if (byId) {
                target.fail(ErrorCode.INVALID_REQUEST, "a topic is named by its name or its id, not both");
            }
            return target;
        }
        TopicMetadata known = image.topic(topic.topicId());
        if (known != null && access.allows(Permission.DESCRIBE_TOPIC, known.name())) {
            return new Target(known.name(), known.id());
        }
        ErrorCode error = known == null ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.TOPIC_AUTHORIZATION_FAILED;
        Target unnamed = new Target("", topic.topicId());
        unnamed.fail(error, error.message());
        return unnamed;
    }

    /** One topic of a request and its result. */
    private static final class Target {
        private final String name;
        private final Uuid id;
        private ErrorCode error = ErrorCode.NONE;
        private @Nullable String message;

        Target(String name, Uuid id) {
            this.name = name;
            this.id = id;
        }

        String name() {
            return name;
        }

        TopicReference reference() {
            return new TopicReference(name, id);
        }

        void fail(ErrorCode reason, @Nullable String explanation) {
            error = reason;
            message = explanation;
        }

        DeletableTopicResult result() {
            return DeletableTopicResult.builder()
                    // Only versions that have ids allow a null name; older clients may have sent an empty one.
                    .name(
                            error == ErrorCode.UNKNOWN_TOPIC_ID || (name.isEmpty() && !id.equals(Uuid.ZERO))
                                    ? null
                                    : name)
                    .topicId(id)
                    .errorCode(error.code())
                    .errorMessage(message)
                    .build();
        }
    }

    /** Waits until all topics that are being deleted are gone. Owned by the controller's loop. */
    private final class Completion {
        private final List<Target> targets;
        private final Consumer<DeleteTopicsResponse> respond;
        private final List<Target> waiting;
        private Loop.Timer timer = () -> {};
        private boolean responded;

        Completion(List<Target> targets, Consumer<DeleteTopicsResponse> respond) {
            this.targets = targets;
            this.respond = respond;
            this.waiting = new ArrayList<>(targets.stream()
                    .filter(target -> target.error == ErrorCode.NONE)
                    .toList());
        }

        void await(int timeoutMs) {
            timer = controllerLoop.schedule(Math.max(0, timeoutMs), this::onTimeout);
            List.copyOf(waiting).forEach(target -> controller.awaitDeletion(target.name(), () -> onGone(target)));
            respondIfDone();
        }

        private void onGone(Target target) {
            waiting.remove(target);
            respondIfDone();
        }

        private void onTimeout() {
            waiting.forEach(target -> target.fail(ErrorCode.REQUEST_TIMED_OUT, "the topic is still being deleted"));
            waiting.clear();
            respondIfDone();
        }

        private void respondIfDone() {
            if (waiting.isEmpty() && !responded) {
                responded = true;
                timer.cancel();
                respond.accept(response(targets));
            }
        }
    }

    private static DeleteTopicsResponse response(List<Target> targets) {
        return DeleteTopicsResponse.builder()
                .responses(targets.stream().map(Target::result).toList())
                .build();
    }
}
