package io.moldau.controller.active;

import io.moldau.controller.cluster.TopicDigest;
import io.moldau.controller.policy.StoredTopic;
import java.util.Optional;

/**
 * The port to the topics as earlier controllers have sent them to this broker. Any of them may be outdated or
 * incomplete. Called on the controller's loop; the topics change only between its tasks.
 */
public interface StandbyTopics {

    /** For a controller that reads every topic from the store. */
    StandbyTopics NONE = new StandbyTopics() {
        @Override
        public TopicDigest digest() {
            return TopicDigest.EMPTY;
        }

        @Override
        public Optional<StoredTopic> topic(String name) {
            return Optional.empty();
        }
    };

    /** Of all these topics; takes a step for each partition. */
    TopicDigest digest();

    Optional<StoredTopic> topic(String name);
}
