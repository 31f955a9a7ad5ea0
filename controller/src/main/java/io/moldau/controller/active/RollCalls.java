package io.moldau.controller.active;

import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.publish.Publisher;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Delays a step until brokers have shown that they are alive. A registration does not show it: it outlasts a power cut
 * by a session. Lives on the controller's loop, for one controller epoch.
 */
final class RollCalls {

    private final Decisions decisions;
    private final Publisher publisher;
    private final Set<Call> waiting = new LinkedHashSet<>();

    RollCalls(Decisions decisions, Publisher publisher) {
        this.decisions = decisions;
        this.publisher = publisher;
    }

    /**
     * Runs {@code next} once one broker of each group has answered, or the controller epoch has ended.
     *
     * @param groups of live brokers, none empty; asked again after each change of the cluster
     * @param next receives a test of whether the answers suffice for a later image
     */
    void await(Function<ClusterImage, Set<List<Integer>>> groups, Consumer<Predicate<ClusterImage>> next) {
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
        private final Consumer<Predicate<ClusterImage>> next;
        private final Set<BrokerRegistration> asked = new HashSet<>();
        private final Set<BrokerRegistration> answered = new HashSet<>();

        Call(Function<ClusterImage, Set<List<Integer>>> groups, Consumer<Predicate<ClusterImage>> next) {
            this.groups = groups;
            this.next = next;
        }

        void check() {
            if (!waiting.contains(this)) {
                return;
            }
            ClusterImage image = decisions.image();
            asked.retainAll(image.brokers().values()); // the requests to a suspect are dropped
            List<BrokerRegistration> missing = missing(image);
            if (missing.isEmpty()) {
                finish();
            }
            missing.stream().filter(asked::add).forEach(broker -> ask(image, broker));
        }

        /** The members of the groups of which nobody has answered. */
        private List<BrokerRegistration> missing(ClusterImage image) {
            return groups.apply(image).stream()
                    .map(group -> group.stream().map(image.brokers()::get).toList())
                    .filter(brokers -> brokers.stream().noneMatch(answered::contains))
                    .flatMap(List::stream)
                    .toList();
        }

        private void ask(ClusterImage image, BrokerRegistration broker) {
            publisher.ping(image, broker, () -> {
                answered.add(broker);
                check();
            });
        }

        void finish() {
            if (waiting.remove(this)) {
                next.accept(image -> missing(image).isEmpty());
            }
        }
    }
}
