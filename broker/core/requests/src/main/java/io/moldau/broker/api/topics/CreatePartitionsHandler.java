package io.moldau.broker.api.topics;

import io.moldau.broker.api.Duplicates;
import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.broker.network.Request;
import io.moldau.broker.quota.RequestQuotas;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.controller.active.Controller;
import io.moldau.controller.policy.NewPartitions;
import io.moldau.controller.policy.Result;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.CreatePartitionsRequest;
import io.moldau.protocol.message.CreatePartitionsRequest.CreatePartitionsTopic;
import io.moldau.protocol.message.CreatePartitionsResponse;
import io.moldau.protocol.message.CreatePartitionsResponse.CreatePartitionsTopicResult;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks the controller to add partitions to topics, and answers when this broker's metadata has their leaders or the
 * request times out.
 */
public final class CreatePartitionsHandler implements PermittingHandler<CreatePartitionsRequest, Set<String>> {

    private final Controller controller;
    private final MetadataCache metadata;

    public CreatePartitionsHandler(Controller controller, MetadataCache metadata) {
        this.controller = controller;
        this.metadata = metadata;
    }

    @Override
    public Set<String> permit(Access access, Request request, CreatePartitionsRequest message) {
        return access.denied(Permission.ALTER_TOPIC, message.topics(), CreatePartitionsTopic::name);
    }

    @Override
    public void handle(Request request, CreatePartitionsRequest message, Set<String> denied) {
        answer(denied, request.quotas(), message, request::respond);
    }

    /**
     * Answers exactly once, immediately or on the controller's loop; each name gets one result, in the order of the
     * request.
     */
    void answer(
            Set<String> denied,
            RequestQuotas quotas,
            CreatePartitionsRequest message,
            Consumer<CreatePartitionsResponse> respond) {
        Set<String> duplicates = Duplicates.in(
                message.topics().stream().map(CreatePartitionsTopic::name).toList());
        Map<String, CreatePartitionsTopicResult> results = new LinkedHashMap<>();
        List<NewPartitions> additions = new ArrayList<>();
        for (CreatePartitionsTopic topic : message.topics()) {
            if (duplicates.contains(topic.name())) {
                results.put(
                        topic.name(),
                        result(topic.name(), ErrorCode.INVALID_REQUEST, "the request names this topic twice"));
            } else if (denied.contains(topic.name())) {
                results.put(
                        topic.name(),
                        result(
                                topic.name(),
                                ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                                "not authorised to alter this topic"));
            } else {
                results.put(
                        topic.name(),
                        result(topic.name(), ErrorCode.NOT_CONTROLLER, ErrorCode.NOT_CONTROLLER.message()));
                additions.add(addition(topic));
            }
        }
        ControllerMutations.<NewPartitions, String>submit(
                message.validateOnly() ? RequestQuotas.NONE : quotas,
                additions,
                addition -> Math.max(0, addition.count())
                        - ControllerMutations.partitionsOf(metadata.image(), addition.topic()),
                (admitted, done) -> controller.createPartitions(admitted, message.validateOnly(), done),
                answer -> {
                    List<NewPartitions> grown = new ArrayList<>();
                    answer.ifPresent(outcomes -> {
                        for (int i = 0; i < additions.size(); i++) {
                            Result<String> outcome = outcomes.get(i);
                            String name = additions.get(i).topic();
                            results.put(name, result(name, outcome.error(), outcome.message()));
                            if (outcome.value() != null && !message.validateOnly()) {
                                grown.add(additions.get(i));
                            }
                        }
                    });
                    metadata.await(
                            image -> grown.stream().allMatch(addition -> isServed(image, addition)),
                            message.timeoutMs(),
                            shown -> {
                                grown.stream()
                                        .filter(addition -> !shown && !isServed(metadata.image(), addition))
                                        .forEach(addition -> results.put(addition.topic(), timedOut(addition.topic())));
                                respond.accept(CreatePartitionsResponse.builder()
                                        .results(List.copyOf(results.values()))
                                        .build());
                            });
                });
    }

    private static boolean isServed(MetadataImage image, NewPartitions addition) {
        TopicMetadata known = image.topic(addition.topic());
        return known != null && known.isLed(addition.count());
    }

    private static CreatePartitionsTopicResult timedOut(String name) {
        return result(
                name, ErrorCode.REQUEST_TIMED_OUT, "the partitions are added, but their leaders are not known yet");
    }

    private static NewPartitions addition(CreatePartitionsTopic topic) {
        List<List<Integer>> assignments = new ArrayList<>();
        if (topic.assignments() != null) {
            topic.assignments().forEach(assignment -> assignments.add(List.copyOf(assignment.brokerIds())));
        }
        return new NewPartitions(topic.name(), topic.count(), assignments, topic.assignments() != null);
    }

    private static CreatePartitionsTopicResult result(String name, ErrorCode error, @Nullable String message) {
        return CreatePartitionsTopicResult.builder()
                .name(name)
                .errorCode(error.code())
                .errorMessage(message)
                .build();
    }
}
