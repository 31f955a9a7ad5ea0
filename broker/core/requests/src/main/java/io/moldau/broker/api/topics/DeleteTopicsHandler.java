package io.moldau.broker.api.topics;

import io.moldau.broker.api.Duplicates;
import io.moldau.broker.api.PermittingHandler;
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
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.DeleteTopicsRequest;
import io.moldau.protocol.message.DeleteTopicsRequest.DeleteTopicState;
import io.moldau.protocol.message.DeleteTopicsResponse;
import io.moldau.protocol.message.DeleteTopicsResponse.DeletableTopicResult;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Asks the controller to delete topics. As in Kafka, a deletion has succeeded once the topic is gone from this broker's
 * metadata. The response also waits a short time for the live replicas, so that a client can create a topic of the
 * same name at once, unless a replica is offline or slow.
 */
public final class DeleteTopicsHandler
        implements PermittingHandler<DeleteTopicsRequest, List<DeleteTopicsHandler.Target>> {

    /** The longest wait for the replicas; at most half of the request's timeout, so that the client still listens. */
    private static final int REPLICAS_WAIT_MS = 3_000;

    /** From this version on, clients know TOPIC_DELETION_DISABLED (KIP-322). */
    private static final int KNOWS_DISABLED_SINCE = 3;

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
    public List<Target> permit(Access access, Request request, DeleteTopicsRequest message) {
        return targets(access, message, request.header().apiVersion());
    }

    @Override
    public void handle(Request request, DeleteTopicsRequest message, List<Target> targets) {
        answer(targets, request.quotas(), message.timeoutMs(), request::respond);
    }

    /** Answers exactly once, immediately or on the controller's loop; the results are in the order of the request. */
    void answer(List<Target> targets, RequestQuotas quotas, int timeoutMs, Consumer<DeleteTopicsResponse> respond) {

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
                    new Completion(targets, respond).await(timeoutMs);
                });
    }

    private static List<DeleteTopicState> requested(DeleteTopicsRequest message, int version) {
        return version >= DeleteTopicsRequest.TOPICS_SINCE
                ? message.topics()
                : message.topicNames().stream()
                        .map(name -> DeleteTopicState.builder().name(name).build())
                        .toList();
    }

    List<Target> targets(Access access, DeleteTopicsRequest message, int version) {
        List<DeleteTopicState> requested = requested(message, version);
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
                target.fail(
                        version < KNOWS_DISABLED_SINCE ? ErrorCode.INVALID_REQUEST : ErrorCode.TOPIC_DELETION_DISABLED,
                        "delete.topic.enable=false forbids this");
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
    static final class Target {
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

    /** Waits for the topics that the controller has marked. Owned by the controller's loop. */
    private final class Completion {

        private final List<Target> targets;
        private final Consumer<DeleteTopicsResponse> respond;
        private final List<Target> marked;

        /** The ids that the marked topics still have in the metadata; a successor of the same name has another. */
        private final Map<String, Uuid> shown = new HashMap<>();

        private Loop.Timer timer = () -> {};
        private int unfinished;
        private boolean responded;

        Completion(List<Target> targets, Consumer<DeleteTopicsResponse> respond) {
            this.targets = targets;
            this.respond = respond;
            this.marked = targets.stream()
                    .filter(target -> target.error == ErrorCode.NONE)
                    .toList();
            for (Target target : marked) {
                TopicMetadata topic = metadata.image().topic(target.name());
                if (topic != null) {
                    shown.put(target.name(), topic.id());
                }
            }
        }

        void await(int timeoutMs) {
            if (timeoutMs <= 0 || marked.isEmpty()) {
                finish(target -> true);
                return;
            }
            metadata.await(image -> marked.stream().noneMatch(target -> isShown(image, target)), timeoutMs, gone -> {
                if (gone) {
                    awaitReplicas(Math.min(REPLICAS_WAIT_MS, timeoutMs / 2));
                } else {
                    finish(target -> isShown(metadata.image(), target));
                }
            });
        }

        private boolean isShown(MetadataImage image, Target target) {
            TopicMetadata topic = image.topic(target.name());
            return topic != null && topic.id().equals(shown.get(target.name()));
        }

        private void awaitReplicas(int waitMs) {
            timer = controllerLoop.schedule(waitMs, () -> finish(target -> false));
            unfinished = marked.size();
            marked.forEach(target -> controller.awaitDeletion(target.name(), () -> {
                if (--unfinished == 0) {
                    finish(any -> false);
                }
            }));
        }

        private void finish(Predicate<Target> hasTimedOut) {
            if (!responded) {
                responded = true;
                timer.cancel();
                marked.stream()
                        .filter(hasTimedOut)
                        .forEach(
                                target -> target.fail(ErrorCode.REQUEST_TIMED_OUT, "the topic is still being deleted"));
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
