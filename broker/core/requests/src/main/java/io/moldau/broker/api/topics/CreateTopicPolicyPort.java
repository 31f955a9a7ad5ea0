package io.moldau.broker.api.topics;

import io.moldau.controller.policy.NewTopic;
import io.moldau.protocol.api.ApiException;
import java.util.Optional;

/** The plug-in of {@code create.topic.policy.class.name}. Several threads call it at once; it may block and throw. */
@FunctionalInterface
public interface CreateTopicPolicyPort {

    /** The error for the client, or nothing if the topic may be created. */
    Optional<ApiException> refusalOf(NewTopic topic);
}
