package io.moldau.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A cluster according to the current metadata of one of its brokers.
 *
 * @param id null if the cluster does not report one
 * @param controller the id of the controller; -1 when there is none
 * @param brokers the live brokers, by id
 * @param topics by name, including internal ones
 */
public record ClusterDescription(
        @Nullable String id, int controller, List<BrokerDescription> brokers, List<TopicDescription> topics) {

    /**
     * One broker.
     *
     * @param rack null when it has none
     */
    public record BrokerDescription(
            int id, String host, int port, @Nullable String rack) {}
}
