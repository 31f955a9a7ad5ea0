package io.moldau.sim.quorum;

import io.microraft.model.RaftModelFactory;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import io.moldau.controller.store.raft.Consensus;
import io.moldau.controller.store.raft.RaftStorage;
import io.moldau.controller.store.raft.microraft.EngineBytes;
import io.moldau.protocol.message.quorum.StorageChange;
import io.moldau.sim.check.Rule;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Well-known mistakes of Raft engines, planted from outside, each with the rule that must find it. */
enum PlantedBug implements Interference {
    COUNTS_REFUSED_VOTES(Rule.ELECTION_SAFETY) {
        @Override
        public RaftMessage onSend(QuorumNode from, QuorumNode to, RaftMessage message) {
            return message instanceof VoteResponse
                    ? MESSAGES.createVoteResponseBuilder()
                            .setTerm(message.getTerm())
                            .setGranted(true)
                            .build()
                    : message;
        }
    },

    APPENDS_AFTER_AN_ENTRY_OF_ANY_TERM(Rule.LOG_MATCHING) {
        @Override
        public RaftMessage onSend(QuorumNode from, QuorumNode to, RaftMessage message) {
            if (message instanceof AppendEntriesRequest append && to.isRunning()) {
                int term = to.member().log().upTo(append.getPreviousLogIndex()).term();
                return EngineBytes.copy(append).setPreviousLogTerm(term).build();
            }
            return message;
        }
    },

    VOTES_FOR_A_SHORTER_LOG(Rule.LEADER_COMPLETENESS) {
        @Override
        public RaftMessage onSend(QuorumNode from, QuorumNode to, RaftMessage message) {
            if (message instanceof PreVoteRequest request) {
                return MESSAGES.createPreVoteRequestBuilder()
                        .setTerm(request.getTerm())
                        .setLastLogTerm(request.getLastLogTerm())
                        .setLastLogIndex(Long.MAX_VALUE)
                        .build();
            }
            return message instanceof VoteRequest request
                    ? MESSAGES.createVoteRequestBuilder()
                            .setTerm(request.getTerm())
                            .setLastLogTerm(request.getLastLogTerm())
                            .setLastLogIndex(Long.MAX_VALUE)
                            .build()
                    : message;
        }
    },

    SKIPS_THE_COMMAND_AFTER_A_SNAPSHOT(Rule.STATE_MACHINE_SAFETY) {
        @Override
        public Consensus.StateMachine machine(Consensus.StateMachine real) {
            var restored = new AtomicBoolean();
            Consensus.StateMachine noting =
                    intercept(Consensus.StateMachine.class, real, "restore", (arguments, call) -> {
                        restored.set(true);
                        return call.call();
                    });
            return intercept(
                    Consensus.StateMachine.class,
                    noting,
                    "apply",
                    (arguments, call) -> restored.getAndSet(false) ? null : call.call());
        }
    },

    FORGETS_ITS_VOTE(Rule.ONE_VOTE) {
        @Override
        public RaftStorage storage(RaftStorage real) {
            return intercept(RaftStorage.class, real, "open", (arguments, call) -> {
                RaftStorage.Stored stored = real.open();
                var vote = new StorageChange.Vote(stored.vote().term(), RaftStorage.NOBODY);
                return new RaftStorage.Stored(stored.identity(), vote, stored.snapshot(), stored.entries());
            });
        }
    },

    /** Entries reach the disk only with the next vote or snapshot. */
    ACKNOWLEDGES_BEFORE_THE_FLUSH(Rule.LEADER_COMPLETENESS) {
        @Override
        public RaftStorage storage(RaftStorage real) {
            List<StorageChange> buffered = new ArrayList<>();
            return intercept(RaftStorage.class, real, "write", (arguments, call) -> {
                ((List<?>) arguments[0]).forEach(change -> buffered.add((StorageChange) change));
                if (!buffered.stream().allMatch(StorageChange.Entry.class::isInstance)) {
                    real.write(buffered);
                    buffered.clear();
                }
                return null;
            });
        }
    },

    COMMITS_WHAT_IT_RECEIVES(Rule.COMMITTED_ON_MAJORITY) {
        @Override
        public RaftMessage onSend(QuorumNode from, QuorumNode to, RaftMessage message) {
            return message instanceof AppendEntriesRequest append
                    ? EngineBytes.copy(append).setCommitIndex(Long.MAX_VALUE).build()
                    : message;
        }
    },

    READS_WITHOUT_ASKING_THE_FOLLOWERS(Rule.LINEARIZABLE) {
        @Override
        public Consensus engine(Consensus real) {
            return intercept(Consensus.class, real, "read", (arguments, call) -> {
                ((Runnable) arguments[0]).run();
                return null;
            });
        }
    };

    private static final RaftModelFactory MESSAGES = new DefaultRaftModelFactory();

    private final Rule rule;

    PlantedBug(Rule rule) {
        this.rule = rule;
    }

    Rule rule() {
        return rule;
    }

    /** Runs in the place of a method; {@code call} runs the real one. */
    private interface Replacement {
        @Nullable
        Object run(Object[] arguments, Callable<Object> call) throws Exception;
    }

    private static <T> T intercept(Class<T> port, T real, String name, Replacement replacement) {
        return port.cast(Proxy.newProxyInstance(
                port.getClassLoader(), new Class<?>[] {port}, (proxy, method, arguments) -> {
                    Callable<Object> call = () -> method.invoke(real, arguments);
                    try {
                        return method.getName().equals(name) ? replacement.run(arguments, call) : call.call();
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                }));
    }
}
