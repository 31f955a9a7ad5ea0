package io.moldau.broker.inspect.rules;

import io.moldau.broker.inspect.rules.datalog.Declaration;
import io.moldau.broker.relations.Row;
import io.moldau.broker.security.acl.Permission;
import io.moldau.broker.snapshot.Source;
import io.moldau.config.RulesConfig;
import io.moldau.controller.active.Controller;
import io.moldau.controller.membership.BrokerLifecycle;
import io.moldau.controller.store.MetadataStore;
import io.moldau.protocol.message.AlterRulesRequest;
import io.moldau.protocol.relations.Relation;
import io.moldau.protocol.relations.View;
import io.moldau.protocol.runtime.Lifetime;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rules of the cluster on one broker: every broker knows the derived relations, and the controller evaluates them.
 * Owned by the controller loop; any thread may call the public methods but {@link #start}.
 */
public final class Rules {
    private static final Logger LOG = LoggerFactory.getLogger(Rules.class);

    /** A sample may wait for one interval and the next follows after another, so an older report is overdue. */
    private static final int MAX_AGE_INTERVALS = 3;

    /** However long a sample takes, this part of an interval passes before the next. */
    private static final int MIN_PAUSE_DIVISOR = 4;

    private static final String NOT_CONTROLLER = "this broker is not the active controller";
    private static final String NOT_YET = "the controller has not evaluated these rules yet";

    /** @param sampledAtMs when its sample began, on the monotonic clock */
    private record Published(RuleReport report, long sampledAtMs) {}

    private record DerivedRows(Rules rules, Declaration declaration) implements Source.Capture<Row> {
        @Override
        public CompletableFuture<Iterable<Row>> begin() {
            return CompletableFuture.completedFuture(declaration).thenApply(rules.report()::rowsOf);
        }
    }

    private final RuleContext context;
    private final LocalChanges local;

    private final RuleStore store;

    private final Lifetime running = new Lifetime();
    private volatile @Nullable RuleSet rules;
    private volatile List<Source<?>> sources = List.of();
    private volatile @Nullable Published published;
    private BooleanSupplier isController = () -> false;
    private @Nullable Sampler sampler;

    /** The live brokers when the last sample was due. */
    private Set<Integer> live = Set.of();

    private volatile RulesConfig config;

    /** Whether a sample is scheduled or running. */
    private boolean isSampling;

    public Rules(RuleContext context, MetadataStore metadataStore, LocalChanges local) {
        this.context = context;
        this.local = local;

        this.store = new RuleStore(context, metadataStore, this::builtIn, running.bind(this::replace));
        this.config = context.config();
    }

    /** Begins to follow the rule files; on the loop, before the broker joins the cluster. */
    public void start(BrokerLifecycle membership, Controller controller) {
        isController = () -> controller.image().isPresent();
        context.catalog().register(() -> sources);
        membership.watch(store, () -> {});
    }

    /**
     * Applies the broker's settings in force. A change restarts the evaluation, with the rules that were switched off.
     */
    public void reconfigure() {
        context.loop().run(() -> {
            if (!config.equals(context.config())) {
                config = context.config();
                store.resume();
                restart();
            }
        });
    }

    /** Stops for good. */
    public void stop() {
        context.loop().run(() -> {
            running.end();
            endSampler();
        });
    }

    /** The rules in force; empty until this broker has read them. */
    public Optional<RuleSet> ruleSet() {
        return Optional.ofNullable(rules);
    }

    /** The latest results. Only the controller has any; on other brokers a gap says so. */
    public RuleReport report() {
        Published latest = published;
        if (!config.isEnabled()) {
            return RuleReport.none("the rules are not evaluated: moldau.rules.interval.ms is 0");
        }
        if (latest == null) {
            return RuleReport.none(
                    context.metadata().get().controllerId() == context.brokerId() ? NOT_YET : NOT_CONTROLLER);
        }
        long ageMs = context.nowMs() - latest.sampledAtMs();
        return ageMs > MAX_AGE_INTERVALS * context.intervalMs()
                ? latest.report().withGap("the last sample is " + ageMs + " ms old")
                : latest.report();
    }

    /**
     * Loads, replaces or, without text, removes a rule file for the whole cluster.
     *
     * @return completes when the change is stored; fails with an {@link ApiException}, and without a change, if the
     *     files would not be valid
     */
    public CompletableFuture<?> alter(AlterRulesRequest request) {
        return CompletableFuture.completedFuture(request).thenComposeAsync(store::alter, context.loop());
    }

    private List<Relation> builtIn() {
        return context.catalog().sources().values().stream()
                .filter(source -> !(source.capture() instanceof DerivedRows))
                .map(Source::relation)
                .toList();
    }

    private void replace(RuleSet next) {
        if (next.failure() != null) {
            LOG.error("the loaded rule files are not in force: {}", next.failure());
        } else {
            LOG.info("the rule files in force are {}", next.files().keySet());
        }

        rules = next;
        sources = next.program().declarations().stream()
                .<Source<?>>map(this::sourceOf)
                .toList();
        restart();
    }

    private void restart() {
        endSampler();
        if (!isSampling) {
            isSampling = true;
            scheduleSample(0);
        }
    }

    /**
     * A rule can copy any name into any column, past the ACLs that filter rows. Only clients that may change ACLs read
     * it.
     */
    private Source<Row> sourceOf(Declaration declaration) {
        return new Source<>(
                        View.ofRows(Conversions.relation(declaration)),
                        Source.Scope.CONTROLLER,
                        new DerivedRows(this, declaration))
                .requiring(Permission.ALTER_CLUSTER);
    }

    private void scheduleSample(long delayMs) {
        context.loop().schedule(delayMs, running.bind(this::sample));
    }

    private void sample() {
        RuleSet sampledRules = rules;
        if (sampledRules == null || !config.isEnabled()) {
            isSampling = false;
            return;
        }
        Set<Integer> before = live;
        live = context.metadata().get().brokers().keySet();
        if (!isController.getAsBoolean()) {
            endSampler();
            scheduleSample(config.intervalMs());
            return;
        } else if (!live.containsAll(before)) {
            // A failover needs the brokers' loops, and changes most of what they would send.
            scheduleSample(context.intervalMs());
            return;
        }
        Sampler current = sampler != null ? sampler : new Sampler(context, local, sampledRules);
        sampler = current;
        long beganMs = context.nowMs();
        long intervalMs = context.intervalMs();
        current.sample((report, error) -> {
            if (report == null) {
                context.loop().onContained("the evaluation of the rules", new IllegalStateException(error));
                endSampler();
            } else if (sampler == current) {
                report.logChangesSince(report());
                String failure = sampledRules.failure();
                published = new Published(
                        failure == null ? report : report.withGap("the loaded rule files are not in force: " + failure),
                        beganMs);
            }
            scheduleSample(Math.max(intervalMs / MIN_PAUSE_DIVISOR, beganMs + intervalMs - context.nowMs()));
        });
    }

    private void endSampler() {
        published = null;
        if (sampler != null) {
            sampler.close();
            sampler = null;
        }
    }
}
