package io.moldau.controller.active;

import io.moldau.controller.policy.Decision;
import io.moldau.controller.policy.LogEnds;
import io.moldau.controller.policy.Result;
import io.moldau.controller.policy.UncleanElection;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Loop;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the unclean elections that an operator or a topic's settings ask for: first asks the live replicas where their
 * logs end, then decides. Lives on the controller's loop, for one controller epoch.
 */
final class UncleanElections {

    private static final Logger LOG = LoggerFactory.getLogger(UncleanElections.class);

    /** How long an operator's request waits for the replicas; below the timeouts of clients. */
    static final long REQUEST_WAIT_MS = 10_000;

    /** How long an automatic election waits; by then the session of a broker that hangs has ended, as a rule. */
    static final long AUTOMATIC_WAIT_MS = 30_000;

    private final Decisions decisions;
    private final LogEndRequests requests;
    private final Loop loop;
    private final boolean byDefault;
    private int round;

    /** @param byDefault whether the controller's properties allow unclean elections */
    UncleanElections(Decisions decisions, LogEndRequests requests, Loop loop, boolean byDefault) {
        this.decisions = decisions;
        this.requests = requests;
        this.loop = loop;
        this.byDefault = byDefault;
    }

    /** To be called when brokers have come or gone, replicas have gone offline, or the setting has changed. */
    void recheck() {
        int thisRound = ++round;
        List<TopicPartition> due = UncleanElection.due(decisions.image(), byDefault);
        if (due.isEmpty()) {
            return;
        }
        Map<Integer, List<TopicPartition>> toCompare = UncleanElection.logsToCompare(decisions.image(), due);
        LogEnds logs = requests.ask(
                toCompare, (id, answers) -> elect(toCompare.getOrDefault(id, List.of()), answers, thisRound, true));
        elect(due, logs, thisRound, true);
        loop.schedule(AUTOMATIC_WAIT_MS, () -> elect(due, logs, thisRound, false));
    }

    /** Only the latest round gives up waiting: it has asked the brokers that are live now. */
    private void elect(List<TopicPartition> partitions, LogEnds logs, int ofRound, boolean waits) {
        decisions.submit(
                ControllerEvent.LEADER_ELECTION,
                "unclean election in " + partitions.size() + " partitions",
                image -> UncleanElection.automatic(image, partitions, byDefault, logs, waits || ofRound != round),
                results -> {
                    results.ifPresent(UncleanElections::log);
                    if (ofRound == round && logs.needsRepeating(decisions.image(), partitions)) {
                        recheck();
                    }
                });
    }

    /** Elects leaders for an operator. The answer is empty if the epoch ends before. */
    void request(List<TopicPartition> partitions, Consumer<Optional<Map<TopicPartition, Result<Integer>>>> callback) {
        withLogEnds(
                partitions,
                logs -> decisions.request(
                        ControllerEvent.MANUAL_LEADER_BALANCE,
                        "unclean election of leaders",
                        image -> UncleanElection.request(image, partitions, logs),
                        results -> {
                            results.ifPresent(UncleanElections::log);
                            callback.accept(results);
                        }));
    }

    /** Says what {@link #request} would do. */
    void describe(
            List<TopicPartition> partitions, Consumer<Optional<Map<TopicPartition, UncleanElection.Plan>>> callback) {
        withLogEnds(
                partitions,
                logs -> decisions.request(
                        ControllerEvent.MANUAL_LEADER_BALANCE,
                        "describe an unclean election",
                        image -> Decision.none(UncleanElection.plan(image, partitions, logs)),
                        callback));
    }

    private void withLogEnds(List<TopicPartition> partitions, Consumer<LogEnds> next) {
        requests.await(UncleanElection.logsToCompare(decisions.image(), partitions), REQUEST_WAIT_MS, next);
    }

    private static void log(Map<TopicPartition, Result<Integer>> results) {
        Map<TopicPartition, Integer> leaders = new LinkedHashMap<>();
        results.forEach((key, result) -> {
            if (result.value() != null) {
                leaders.put(key, result.value());
            }
        });
        if (!leaders.isEmpty()) {
            LOG.warn(
                    "unclean election: the longest live log leads, and lacks what only absent replicas have: {}",
                    leaders);
        }
    }
}
