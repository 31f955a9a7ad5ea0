package io.moldau.broker.security.acl;

import io.moldau.broker.plugin.Plugin;
import io.moldau.broker.security.acl.AuthorizerPort.Caller;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.acl.ResourceType;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets a plug-in decide on requests. What it does not decide in time, or throws on, is denied. Any thread. */
public final class PluginAuthorizer {

    /** For each connection; further grants serve only their request. */
    private static final int MAX_GRANTS = 1_000;

    private static final long WARNING_INTERVAL_MS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(PluginAuthorizer.class);

    private final Plugin<AuthorizerPort> plugin;
    private final Clock clock;
    private final int ttlMs;
    private final AtomicLong nextWarningMs = new AtomicLong(Long.MIN_VALUE);

    /**
     * An authorizer that has decided nothing yet.
     *
     * @param ttlMs how long a connection remembers a grant at most; 0 asks for every request
     */
    public PluginAuthorizer(Plugin<AuthorizerPort> plugin, Clock clock, int ttlMs) {
        this.plugin = plugin;
        this.clock = clock;
        this.ttlMs = ttlMs;
    }

    /** Whether the plug-in has said that it can decide for the clients of a listener. */
    public boolean isReady(String listener) {
        CompletableFuture<Void> ready = plugin.port().ready(listener);
        return ready.isDone() && !ready.isCompletedExceptionally();
    }

    /** The access of a request that begins now; on the loop of its connection, which has these grants. */
    public Access accessOf(Caller caller, Grants grants) {
        return Access.of(
                new Answers(caller, grants.of(caller, clock.monotonicMs(), ttlMs)),
                caller.header().apiKey());
    }

    private void warn(Caller caller, Throwable failure) {
        long nowMs = clock.monotonicMs();
        long next = nextWarningMs.get();
        if (nowMs >= next && nextWarningMs.compareAndSet(next, nowMs + WARNING_INTERVAL_MS)) {
            LOG.warn(
                    "{} has failed, so {} of {} is denied; further failures within ten seconds are only counted",
                    plugin,
                    caller.header().apiKey().apiName(),
                    LogSafe.safe(caller.identity().principal().toString()),
                    failure);
        }
    }

    /** The decisions on one request. They do not change once they are known. Any thread. */
    final class Answers {

        private final Caller caller;
        private final Set<AttemptedOperation> granted;
        private final Map<AttemptedOperation, Boolean> answered = new ConcurrentHashMap<>();
        private volatile boolean hasFailed;
        private volatile boolean lacksListing;

        private Answers(Caller caller, Set<AttemptedOperation> granted) {
            this.caller = caller;
            this.granted = granted;
        }

        /** Null while the plug-in has not been asked. */
        @Nullable
        Boolean find(AttemptedOperation attempt) {
            Boolean answer = answered.get(attempt);
            return (answer == null && granted.contains(attempt)) ? Boolean.TRUE : answer;
        }

        /** The error for an attempt that the request did not ask about, as when a topic was created just now. */
        ApiException unforeseen(AttemptedOperation attempt) {
            LOG.info("{} was not asked about {}; the client must try again", plugin, LogSafe.safe(attempt.toString()));
            return new ApiException(ErrorCode.REQUEST_TIMED_OUT, "the cluster has changed during the authorisation");
        }

        boolean hasFailed() {
            return hasFailed;
        }

        boolean lacksListing() {
            return lacksListing;
        }

        /** Whether both requests belong to one period of one connection. */
        @SuppressWarnings("ReferenceEquality")
        boolean sharesGrantsWith(Answers earlier) {
            return granted == earlier.granted;
        }

        /** Gets the answers, and then runs {@code then}; on {@code loop}. */
        void ask(OpenQuestions open, Loop loop, Runnable then) {
            if (hasFailed) {
                // The client would wait again for each further question.
                note(open, null);
                loop.execute(then);
                return;
            }
            plugin.call(
                    caller.listener() + " " + caller.identity().principal(),
                    authorizer -> answersOf(authorizer, open),
                    loop,
                    (answers, failure) -> {
                        if (failure instanceof TimeoutException || failure instanceof RejectedExecutionException) {
                            warn(caller, failure);
                        }
                        note(open, answers);
                        then.run();
                    });
        }

        /** Logs on the plug-in's thread: the message of an exception is its code, too. */
        private List<Boolean> answersOf(AuthorizerPort authorizer, OpenQuestions open) {
            try {
                return open.ask(authorizer, caller);
            } catch (Throwable e) {
                warn(caller, e);
                throw e;
            }
        }

        private void note(OpenQuestions open, @Nullable List<Boolean> answers) {
            List<AttemptedOperation> attempts = open.attempts();
            if (answers == null) {
                hasFailed = true;
                if (open.use() == OpenQuestions.Use.QUIET && attempts.get(0).type() != ResourceType.CLUSTER) {
                    lacksListing = true;
                }
            }
            for (int i = 0; i < attempts.size(); i++) {
                boolean isAllowed = answers != null && answers.get(i);
                answered.putIfAbsent(attempts.get(i), isAllowed);
                // A listing would fill the memory of each connection with all topics.
                if (isAllowed && open.use() == OpenQuestions.Use.NAMED && granted.size() < MAX_GRANTS) {
                    granted.add(attempts.get(i));
                }
            }
        }
    }
}
