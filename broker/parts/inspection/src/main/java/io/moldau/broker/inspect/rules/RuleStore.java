package io.moldau.broker.inspect.rules;

import io.moldau.controller.membership.Feed;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.OpResult;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.RulesNode;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreLayout;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.AlterRulesRequest;
import io.moldau.protocol.relations.Relation;
import io.moldau.protocol.runtime.Lifetime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows and changes the rule files in the metadata store. Owned by the controller loop. */
final class RuleStore implements Feed {
    private static final Logger LOG = LoggerFactory.getLogger(RuleStore.class);
    private static final Pattern FILE_NAME = Pattern.compile("[\\w.-]{1,100}");

    /** Well below what a node of ZooKeeper holds. */
    private static final int MAX_BYTES = 256 * 1024;

    private final RuleContext context;
    private final MetadataStore store;
    private final Supplier<List<Relation>> builtIn;
    private final Consumer<RuleSet> listener;
    private final Runnable watch = this::resume;

    /** Ends when a later read makes the running compilation obsolete. */
    private Lifetime compilation = new Lifetime();

    /** The version of the node at the last read. Reading it again must not restart the evaluation. */
    private @Nullable Outcome<?> applied;

    /**
     * @param builtIn the relations that rules may read; called off the loop
     * @param listener receives the rules after each change
     */
    RuleStore(RuleContext context, MetadataStore store, Supplier<List<Relation>> builtIn, Consumer<RuleSet> listener) {
        this.context = context;
        this.store = store;
        this.builtIn = builtIn;
        this.listener = listener;
    }

    /** Reports success at once and reads after one interval: the start of a broker must not wait for rules. */
    @Override
    public void start(Consumer<Outcome<Boolean>> done) {
        if (context.config().isEnabled()) {
            context.loop().schedule(context.config().intervalMs(), watch);
        }
        done.accept(Outcome.done(true));
    }

    @Override
    public void resume() {
        if (!context.config().isEnabled()) {
            return;
        }
        store.read(RulesNode.PATH, watch, read -> {
            // After a lost connection, the next session event repeats the read.
            if (read.error().map(StoreError::isConnection).orElse(false)) {
                return;
            }
            Outcome<?> version = read.map(node -> node.map(stored -> List.of(stored.czxid(), stored.version())));
            if (!version.equals(applied)) {
                applied = version;
                apply(read.map(RuleStore::filesOf));
            }
        });
    }

    private static SortedMap<String, String> filesOf(Optional<StoredNode> node) {
        return RulesNode.decode(node.map(StoredNode::data).orElse(StoreOp.NO_DATA))
                .files();
    }

    private void apply(Outcome<SortedMap<String, String>> files) {
        compilation.end();
        compilation = new Lifetime();
        Consumer<RuleSet> publish = compilation.bind(listener);
        var unused = compile(files.isDone() ? files.value() : Map.of()).whenComplete((rules, error) -> {
            if (error != null) {
                if (error instanceof RejectedExecutionException) {
                    // The threads are busy, or have ended because the broker stops.
                    LOG.info("postpones the compilation of the rules");
                } else {
                    LOG.error("cannot compile the rules, and tries again", error);
                }
                applied = null;
                context.loop().schedule(context.config().intervalMs(), watch);
            } else if (files instanceof Outcome.Refused<?> refused) {
                publish.accept(new RuleSet(rules.files(), rules.program(), refused.detail()));
            } else {
                publish.accept(rules);
            }
        });
    }

    private CompletableFuture<RuleSet> compile(Map<String, String> files) {

        CompletableFuture<RuleSet> compiled = new CompletableFuture<>();
        context.threadsFor(files).run(() -> RuleSet.compile(files, builtIn.get()), context.loop(), (rules, error) -> {
            if (error == null) {
                compiled.complete(rules);
            } else {
                compiled.completeExceptionally(error);
            }
        });
        return compiled;
    }

    /** See {@link Rules#alter}. */
    CompletableFuture<?> alter(AlterRulesRequest request) {
        return RuleStore.<Optional<StoredNode>>call(done -> store.read(RulesNode.PATH, done))
                .thenCompose(node -> {
                    SortedMap<String, String> before = filesOf(node);
                    RulesNode after = new RulesNode(edited(before, request));
                    // A node that does not exist yet is created empty, with version 0.
                    int version = node.map(StoredNode::version).orElse(0);
                    return compile(before)
                            .thenAcceptBoth(compile(after.files()), (old, next) -> validate(old, next, request))
                            .thenCompose(valid -> request.validateOnly()
                                    ? CompletableFuture.completedFuture(List.of())
                                    : write(after, version));
                });
    }

    private static SortedMap<String, String> edited(SortedMap<String, String> before, AlterRulesRequest request) {
        if (!FILE_NAME.matcher(request.file()).matches()) {
            throw invalid("the name of a rule file must match " + FILE_NAME);
        }
        if (request.file().equals(RuleSet.INVARIANTS)) {
            throw invalid(RuleSet.INVARIANTS + " is part of Moldau, and cannot be replaced or removed");
        }
        SortedMap<String, String> after = new TreeMap<>(before);
        if (request.text() != null) {
            after.put(request.file(), request.text());
        } else if (after.remove(request.file()) == null) {
            throw invalid("no rule file " + request.file() + " is loaded");
        }
        if (new RulesNode(after).encode().length > MAX_BYTES) {
            throw invalid("all rule files together have at most " + MAX_BYTES + " bytes");
        }
        return after;
    }

    /** Files that are invalid already may be removed one by one; otherwise two of them would block every change. */
    private static void validate(RuleSet before, RuleSet after, AlterRulesRequest request) {
        boolean repairs = before.failure() != null && request.text() == null;
        if (after.failure() != null && !repairs) {
            throw invalid(after.failure());
        }
    }

    private CompletableFuture<List<OpResult>> write(RulesNode node, int version) {
        List<StoreOp> change = List.of(StoreOp.set(RulesNode.PATH, node.encode(), version));
        return RuleStore.<Boolean>call(
                        done -> StoreLayout.create(store, List.of(RulesNode.PARENT, RulesNode.PATH), done))
                .thenCompose(created -> call(done -> store.commit(change, done)));
    }

    private static <T> CompletableFuture<T> call(Consumer<Consumer<Outcome<T>>> request) {
        CompletableFuture<Outcome<T>> answer = new CompletableFuture<>();
        request.accept(answer::complete);
        return answer.thenApply(outcome -> {
            if (outcome.failedWith(StoreError.BAD_VERSION)) {
                throw invalid("another client has changed the rules meanwhile; try again");
            }
            return outcome.value();
        });
    }

    private static ApiException invalid(String message) {
        return new ApiException(ErrorCode.INVALID_REQUEST, message);
    }
}
