package io.moldau.broker.inspect.rules;

import io.moldau.broker.inspect.rules.datalog.Budget;
import io.moldau.broker.inspect.rules.datalog.Signature;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.snapshot.Source;
import io.moldau.config.RulesConfig;
import io.moldau.protocol.message.FetchChangesRequest.SampledRelation;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Lifetime;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Samples the cluster for one set of rules while this broker is the controller, and has each sample evaluated. Owned by
 * the controller loop.
 *
 * <p>The rows of one sample are not simultaneous, but <b>every row of a sample is captured after every row of the
 * sample before</b>: a sample begins when the last has ended, and counts only responses to its own requests. The
 * invariants rest on this order.
 */
final class Sampler {
    /** The rows of this broker take at most this part of the heap, and so do those of all others together. */
    private static final int HEAP_DIVISOR = 16;

    /** The rows that loaded rules derive, and the indexes, take at most this part of the heap. */
    private static final int DERIVED_HEAP_DIVISOR = 4;

    private final RuleContext context;
    private final LocalChanges local;
    private final Evaluator evaluator;
    private final Background threads;
    private final List<SampledRelation> ofController = new ArrayList<>();
    private final List<SampledRelation> ofEachBroker = new ArrayList<>();
    private final SortedMap<Integer, SampledBroker> brokers = new TreeMap<>();

    /** The image that {@link #brokers} follows. */
    private MetadataImage image = MetadataImage.EMPTY;

    Sampler(RuleContext context, LocalChanges local, RuleSet rules) {
        this.context = context;
        this.local = local;
        this.threads = context.threadsFor(rules.files());
        RulesConfig config = context.config();
        this.evaluator = new Evaluator(
                rules.program(),
                new Budget(
                        config.maxTimeMs(),
                        config.maxRows(),
                        context.heapBytes() / DERIVED_HEAP_DIVISOR,
                        context.peers().dialer().clock()::nanos,
                        Set.of(RuleSet.INVARIANTS)));
        Map<String, Source<?>> sources = context.catalog().sources();
        for (Signature input : rules.program().inputs()) {
            Source<?> source = sources.get(input.name());
            if (source != null) {
                SampledRelation relation = new SampledRelation(input.name(), input.columns());
                ofController.add(relation);
                if (source.scope() == Source.Scope.EACH_BROKER) {
                    ofEachBroker.add(relation);
                }
            }
        }
    }

    /**
     * Takes and evaluates a sample. It waits one interval at most for the brokers.
     *
     * @param done receives the report, or the error after which this sampler is unusable; the next call must wait for
     *     it
     */
    void sample(BiConsumer<@Nullable RuleReport, @Nullable Throwable> done) {
        followMetadata();
        Lifetime open = new Lifetime();
        Runnable end = open.bind(() -> {
            open.end();
            Map<Integer, SampledBroker.Contribution> sample = new TreeMap<>();
            brokers.forEach((id, broker) -> sample.put(id, broker.take()));
            threads.run(() -> evaluator.evaluate(sample), context.loop(), done);
        });
        Loop.Timer deadline = context.loop().schedule(context.intervalMs(), end);
        Gather.each(context.loop(), List.copyOf(brokers.entrySet()), this::request, (List<Boolean> all) -> {
            deadline.cancel();
            end.run();
        });
    }

    private void request(Map.Entry<Integer, SampledBroker> broker, Consumer<Boolean> done) {
        boolean isLocal = broker.getKey() == context.brokerId();
        long maxBytes = context.heapBytes() / HEAP_DIVISOR / (isLocal ? 1 : brokers.size() - 1);
        broker.getValue().request(isLocal ? ofController : ofEachBroker, maxBytes, () -> done.accept(true));
    }

    @SuppressWarnings("ReferenceEquality") // equals would compare every partition
    private void followMetadata() {
        if (image != context.metadata().get() || brokers.isEmpty()) {
            image = context.metadata().get();
            Set<Integer> ids = new TreeSet<>(image.brokerIds());
            ids.add(context.brokerId());
            brokers.entrySet().stream()
                    .filter(known -> !ids.contains(known.getKey()))
                    .forEach(gone -> gone.getValue().close());
            brokers.keySet().retainAll(ids);
            ids.forEach(id -> brokers.computeIfAbsent(id, added -> new SampledBroker(id, context, local)));
        }
    }

    /** Closes the connections. A running sample still ends. */
    void close() {
        brokers.values().forEach(SampledBroker::close);
    }
}
