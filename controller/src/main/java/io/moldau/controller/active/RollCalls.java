package io.moldau.controller.active;

import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.publish.Publisher;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Delays a step until brokers have shown that they are alive. A registration does not show it: it outlasts a power cut
 * by a session. Lives on the controller's loop, for one controller epoch.
 */
final class RollCalls {

    private final Decisions decisions;
    private final Publisher publisher;
    private final List<Call> waiting = new ArrayList<>();

    RollCalls(Decisions decisions, Publisher publisher) {
        this.decisions = decisions;
        this.publisher = publisher;
    }

    /**
     * Runs {@code next} once one broker of each group has answered, or the controller epoch has ended.
     *
     * @param groups of live brokers, none empty; asked again after each change of the cluster
     */
    void await(Function<ClusterImage, Set<List<Integer>>> groups, Runnable next) {
        Call call = new Call(groups, next);
        waiting.add(call);
        call.check();
    }

    /** To be called after each change of the cluster. */
    void advance() {
        List.copyOf(waiting).forEach(Call::check);
    }

    /** Releases the steps, which find that {@link Decisions} has ended. */
    void end() {
        List.copyOf(waiting).forEach(Call::finish);
    }

    private final class Call {
        private final Function<ClusterImage, Set<List<Integer>>> groups;
        private final Runnable next;
        private final Set<BrokerRegistration> asked = new HashSet<>();
        private final Set<BrokerRegistration> answered = new HashSet<>();

        Call(Function<ClusterImage, Set<List<Integer>>> groups, Runnable next) {
            this.groups = groups;
            this.next = next;
        }

        void check() {
            if (!waiting.contains(this)) {
                return;
            }
            ClusterImage image = decisions.image();
            boolean complete = true;
            for (List<Integer> group : groups.apply(image)) {
                List<BrokerRegistration> brokers =
                        group.stream().map(image.brokers()::get).toList();
                if (brokers.stream().noneMatch(answered::contains)) {
                    complete = false;
                    brokers.stream().filter(asked::add).forEach(broker -> ask(image, broker));
                }
            }
            if (complete) {
                finish();
            }
        }

        private void ask(ClusterImage image, BrokerRegistration broker) {
            publisher.ping(image, broker, () -> {
                answered.add(broker);
                check();
            });
        }

        void finish() {
            if (waiting.remove(this)) {
                next.run();
            }
        }
    }
}
