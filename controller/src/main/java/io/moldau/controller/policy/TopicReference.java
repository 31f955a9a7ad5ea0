package io.moldau.controller.policy;

import io.moldau.controller.cluster.TopicImage;
import io.moldau.protocol.wire.Uuid;

/**
 * A topic as a request identifies it.
 *
 * @param id {@link Uuid#ZERO} when the client knows only the name; otherwise a later topic of the same name does not
 *     match
 */
public record TopicReference(String name, Uuid id) {

    boolean refersTo(TopicImage topic) {
        return id.equals(Uuid.ZERO) || id.equals(topic.id());
    }
}
