package io.moldau.controller.active;

import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.policy.LogEnds;
import io.moldau.controller.publish.Publisher;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Lifetime;
import io.moldau.protocol.runtime.Loop;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks brokers where their logs end. Lives on the controller's loop, for one controller epoch. */
record LogEndRequests(Decisions decisions, Publisher publisher, Loop loop, Lifetime lifetime) {

    private static final Logger LOG = LoggerFactory.getLogger(LogEndRequests.class);

    /**
     * Sends one request to each of the brokers that is live.
     *
     * @param onAnswer runs with the broker's id after each answer was added, never before this method returns
     * @return the answers, which grow as they arrive
     */
    LogEnds ask(Map<Integer, List<TopicPartition>> byBroker, BiConsumer<Integer, LogEnds> onAnswer) {
        ClusterImage image = decisions.image();
        LogEnds logs = new LogEnds(image);
        byBroker.forEach((id, partitions) -> {
            BrokerRegistration broker = image.brokers().get(id);
            if (broker != null) {
                publisher.describeLogEnds(image, broker, partitions, lifetime.bind(response -> {
                    if (response.errorCode() != ErrorCode.NONE.code()) {
                        LOG.warn(
                                "broker {} does not say where its logs end: {}",
                                id,
                                ErrorCode.of(response.errorCode()));
                    } else {
                        logs.add(id, response);
                        onAnswer.accept(id, logs);
                    }
                }));
            }
        });
        return logs;
    }

    /** Continues once: when all brokers have answered or the time is over, also after the end of the epoch. */
    void await(Map<Integer, List<TopicPartition>> byBroker, long waitMs, Consumer<LogEnds> next) {
        Lifetime waiting = new Lifetime();
        Consumer<LogEnds> once = waiting.bind(logs -> {
            waiting.end();
            next.accept(logs);
        });
        LogEnds logs = ask(byBroker, (id, answers) -> {
            if (byBroker.keySet().stream().allMatch(answers::hasAnswerOf)) {
                once.accept(answers);
            }
        });
        if (byBroker.isEmpty()) {
            once.accept(logs);
        } else {
            loop.schedule(waitMs, () -> once.accept(logs));
        }
    }
}
