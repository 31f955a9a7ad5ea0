package io.moldau.broker.api.topics;

import io.moldau.broker.api.PolicyCalls;
import io.moldau.broker.plugin.Plugin;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.controller.policy.NewTopic;
import io.moldau.controller.policy.Result;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Lets a plug-in refuse new topics, after the broker's own checks and before anything is stored (KIP-108). Any thread. */
public final class TopicPolicy {

    private static final int MAX_REFUSALS = 1_000;
    private static final int REFUSALS_MS = 30_000;

    /** Creates topics or pretends to. The answer has a result for each, or is empty if this is not the controller. */
    public interface Creation extends BiConsumer<List<NewTopic>, Consumer<Optional<List<Result<TopicImage>>>>> {}

    private final Plugin<CreateTopicPolicyPort> policy;
    private final Loop loop;

    /** Of automatic creation; the loop writes. */
    private final Map<String, ErrorCode> refusals = new ConcurrentHashMap<>();

    private final Set<String> beingAsked = new HashSet<>();
    private boolean willForget;

    /** Asks {@code policy}, and continues on {@code loop}. */
    public TopicPolicy(Plugin<CreateTopicPolicyPort> policy, Loop loop) {
        this.policy = policy;
        this.loop = loop;
    }

    /** A creation that passes to {@code real} only the topics that {@code trial} and then the policy have accepted. */
    public Creation guard(String client, Creation trial, Creation real) {
        PolicyCalls<CreateTopicPolicyPort> calls = new PolicyCalls<>(policy, client, loop);
        return (topics, done) -> trial.accept(
                topics,
                tried -> tried.ifPresentOrElse(
                        results -> Gather.<Integer, Result<TopicImage>>each(
                                loop,
                                IntStream.range(0, topics.size()).boxed().toList(),
                                (i, checked) -> check(calls, topics.get(i), results.get(i), checked),
                                checked -> createAccepted(topics, checked, real, done)),
                        () -> done.accept(tried)));
    }

    private static void check(
            PolicyCalls<CreateTopicPolicyPort> calls,
            NewTopic topic,
            Result<TopicImage> tried,
            Consumer<Result<TopicImage>> done) {
        if (tried.value() == null) {
            done.accept(tried);
        } else {
            calls.ask(
                    port -> port.refusalOf(topic),
                    refusal -> done.accept(
                            refusal.map(e -> Result.<TopicImage>rejected(e.error(), String.valueOf(e.getMessage())))
                                    .orElse(tried)));
        }
    }

    private static void createAccepted(
            List<NewTopic> topics,
            List<Result<TopicImage>> checked,
            Creation real,
            Consumer<Optional<List<Result<TopicImage>>>> done) {
        List<NewTopic> accepted = IntStream.range(0, topics.size())
                .filter(i -> checked.get(i).value() != null)
                .mapToObj(topics::get)
                .toList();
        real.accept(
                accepted,
                answer -> done.accept(answer.map(results -> {
                    Iterator<Result<TopicImage>> created = results.iterator();
                    List<Result<TopicImage>> all = new ArrayList<>(checked);
                    all.replaceAll(result -> result.value() == null ? result : created.next());
                    return all;
                })));
    }

    /** Asks about a topic that is to be created automatically; {@code done} receives the refusal, if any, on the loop. */
    void checkAutomatic(String client, NewTopic topic, Consumer<Optional<ApiException>> done) {
        loop.run(() -> {
            // Clients repeat their requests, and must not fill the policy's queue with one name.
            if (!beingAsked.add(topic.name())) {
                done.accept(Optional.of(new ApiException(ErrorCode.TOPIC_ALREADY_EXISTS)));
                return;
            }
            new PolicyCalls<>(policy, client, loop).ask(port -> port.refusalOf(topic), refusal -> {
                beingAsked.remove(topic.name());
                refusal.ifPresentOrElse(e -> remember(topic.name(), e.error()), () -> refusals.remove(topic.name()));
                done.accept(refusal);
            });
        });
    }

    private void remember(String topic, ErrorCode error) {
        if (refusals.size() >= MAX_REFUSALS) {
            refusals.clear();
        }
        refusals.put(topic, error);
        if (!willForget) {
            willForget = true;
            loop.schedule(REFUSALS_MS, () -> {
                willForget = false;
                refusals.clear();
            });
        }
    }

    /** Why the last automatic creation of a topic was refused, or null. Metadata does not wait for the policy. */
    @Nullable
    ErrorCode lastRefusal(String topic) {
        return refusals.get(topic);
    }
}
