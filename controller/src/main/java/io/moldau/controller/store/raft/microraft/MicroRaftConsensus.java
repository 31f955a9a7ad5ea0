package io.moldau.controller.store.raft.microraft;

import io.microraft.MembershipChangeMode;
import io.microraft.QueryPolicy;
import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.RaftNodeStatus;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.FollowerState;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.RaftMessage;
import io.microraft.report.RaftGroupMembers;
import io.microraft.report.RaftNodeReport.RaftNodeReportReason;
import io.microraft.transport.Transport;
import io.moldau.controller.store.raft.Consensus;
import io.moldau.controller.store.raft.Member;
import io.moldau.controller.store.raft.Members;
import io.moldau.controller.store.raft.QuorumContext;
import io.moldau.protocol.message.quorum.StorageChange;
import io.moldau.protocol.wire.InvalidFrameException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@link Consensus} on MicroRaft. */
@SuppressWarnings("FutureReturnValueIgnored") // the port reports through the state machine and the listener
public final class MicroRaftConsensus implements Consensus {
    /**
     * A follower stands for election after this silence of the leader, and a leader resigns after that of a majority.
     */
    static final long LEADER_TIMEOUT_MS = 2_000;

    private static final Logger LOG = LoggerFactory.getLogger(MicroRaftConsensus.class);
    private static final long HEARTBEAT_MS = 500;

    private static final int ENTRIES_PER_REQUEST = 16;
    private static final int MAX_UNCOMMITTED_ENTRIES = 256;
    /** Messages, proposals and hints are dropped while this many tasks wait for a slow disk. */
    private static final int MAX_BACKLOG = 256;
    /** Bounds the reads that pile up while a query waits for a majority. */
    private static final int MAX_WAITING_READS = 10_000;
    /** Commands of this size in all cause a snapshot, however few they are: MicroRaft keeps its log in memory. */
    private static final long SNAPSHOT_BYTES = 16 * 1024 * 1024;
    /** The first entry of a term, and the query of a read. */
    private static final byte[] NO_COMMAND = {};

    private record Reported(boolean leads, int term, long membersIndex) {}

    private final QuorumContext context;
    private final Member self;
    private final Consensus.Listener listener;
    private final TaskRunner tasks;
    private final EngineClock clock;
    private final RaftNodeImpl node;
    private final MessageCheck messages;
    private final Shortcuts shortcuts;
    private final Elections elections;
    private final ElectionTimer electionTimer;
    private final List<Runnable> reads = new ArrayList<>();
    private boolean reading;
    private Reported reported = new Reported(false, 0, 0);

    /** Starts the engine. */
    public MicroRaftConsensus(Consensus.Setup setup) {
        this.context = setup.context();
        this.self = setup.self();
        this.listener = setup.listener();
        BufferedStore store = new BufferedStore(setup.stored());
        this.tasks = new TaskRunner(context.loop(), store, setup.storage(), this::afterTask);
        this.clock = new EngineClock(context.clock());
        // MicroRaft assumes a heartbeat at time 0.
        clock.skip(LEADER_TIMEOUT_MS);
        this.node = (RaftNodeImpl) RaftNode.newBuilder()
                .setGroupId(Model.GROUP)
                .setRestoredState(BufferedStore.restore(self, setup.first(), setup.stored()))
                .setConfig(config(context))
                .setExecutor(tasks)
                .setStore(store)
                .setTransport(new Sender())
                .setStateMachine(new Applier(setup.machine()))
                .setModelFactory(Model.FACTORY)
                .setRandom(new Random(context.random().nextLong()))
                .setClock(clock)
                .build();
        this.messages = new MessageCheck(node.state(), setup.machine());
        this.shortcuts = new Shortcuts(node, tasks, clock);
        this.elections = new Elections(node);
        this.electionTimer = new ElectionTimer(node, tasks, context.clock(), context.random());
        node.start();
    }

    /** The command in a stored entry; empty for the engine's own entries. */
    public static Optional<byte[]> commandOf(StorageChange.Entry entry) {
        return Model.operation(entry) instanceof byte[] command && command.length > 0
                ? Optional.of(command)
                : Optional.empty();
    }

    private static RaftConfig config(QuorumContext context) {
        return RaftConfig.newBuilder()
                .setLeaderHeartbeatPeriodSecs(TimeUnit.MILLISECONDS.toSeconds(HEARTBEAT_MS * EngineClock.SPEED))
                .setLeaderHeartbeatTimeoutSecs(TimeUnit.MILLISECONDS.toSeconds(LEADER_TIMEOUT_MS * EngineClock.SPEED))
                .setLeaderElectionTimeoutMillis(ElectionTimer.drawTimeoutMs(context.random()) * EngineClock.SPEED)
                .setAppendEntriesRequestBatchSize(ENTRIES_PER_REQUEST)
                .setMaxPendingLogEntryCount(MAX_UNCOMMITTED_ENTRIES)
                .setCommitCountToTakeSnapshot(context.snapshotEntries())
                .setTransferSnapshotsFromFollowersEnabled(false)
                .build();
    }

    @Override
    public void propose(byte[] command, Runnable done) {
        if (tasks.backlog() < MAX_BACKLOG) {
            node.replicate(command).whenComplete((result, error) -> done.run());
        } else {
            done.run();
        }
    }

    @Override
    public void read(Runnable current) {
        // Dropping a read is safe: the port promises no answer, and a broker repeats its one read until it gets one.
        if (reads.size() < MAX_WAITING_READS) {
            reads.add(current);
        }
        confirmReads();
    }

    /** One query at a time, for all reads that were called before it. */
    private void confirmReads() {
        if (reading || reads.isEmpty()) {
            return;
        }
        List<Runnable> round = List.copyOf(reads);
        reads.clear();
        reading = true;
        node.query(NO_COMMAND, QueryPolicy.LINEARIZABLE, Optional.empty(), Optional.empty())
                .whenComplete((result, error) -> {
                    // MicroRaft counts the leader among the acknowledgements even while it removes itself.
                    boolean confirmed = error == null && node.state().isVotingMember(node.getLocalEndpoint());
                    context.loop().execute(() -> {
                        reading = false;
                        if (confirmed) {
                            round.forEach(Runnable::run);
                        }
                        confirmReads();
                    });
                });
    }

    @Override
    public Members members() {
        RaftGroupMembers committed = node.getCommittedMembers();
        return Model.members(committed.getLogIndex(), committed.getMembers(), committed.getVotingMembers());
    }

    @Override
    public void change(Consensus.Change change, Member member) {
        MembershipChangeMode mode = switch (change) {
            case ADD_LEARNER -> MembershipChangeMode.ADD_LEARNER;
            case PROMOTE -> MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER;
            case REMOVE -> MembershipChangeMode.REMOVE_MEMBER;
        };
        node.changeMembership(
                Model.endpoint(member), mode, node.getCommittedMembers().getLogIndex());
    }

    @Override
    public boolean isLeader() {
        return reported.leads();
    }

    @Override
    public int term() {
        return reported.term();
    }

    @Override
    public long commitIndex() {
        return node.state().commitIndex();
    }

    @Override
    public long matchIndex(Member member) {
        if (member.equals(self)) {
            return node.state().log().lastLogOrSnapshotIndex();
        }
        FollowerState follower = shortcuts.follower(Model.endpoint(member));
        return follower == null ? 0 : follower.matchIndex();
    }

    @Override
    public void receive(Member from, byte[] message) {
        try {
            if (tasks.backlog() < MAX_BACKLOG) {
                handle(MessageCodec.decode(from, message));
            }
        } catch (InvalidFrameException e) {
            LOG.warn("drops a malformed message of broker {}: {}", from, e.getMessage());
        }
    }

    private void handle(RaftMessage message) {
        messages.check(message);
        if (message instanceof InstallSnapshotRequest chunk && !chunk.isSenderLeader()) {
            return; // of a leader that has resigned: MicroRaft throws if it knows no other one
        } else if (electionTimer.suppresses(message)) {
            return;
        }
        elections.handle(message);
        tasks.execute(() -> {
            elections.onHandled(message);
            shortcuts.onHandled(message);
        });
    }

    @Override
    public void onReachable(Member member) {
        hint(() -> shortcuts.onReachable(Model.endpoint(member)));
    }

    @Override
    public void onDead(Member member) {
        hint(() -> shortcuts.onDead(Model.endpoint(member)));
    }

    private void hint(Runnable task) {
        if (tasks.backlog() < MAX_BACKLOG) {
            tasks.execute(task);
        }
    }

    @Override
    public void close() {
        tasks.close();
    }

    private void afterTask() {
        if (RaftNodeStatus.isTerminal(node.getStatus())) {
            onTerminated();
            return;
        }
        clock.advance();
        Reported before = reported;
        reported = new Reported(
                node.state().leaderState() != null && node.canQueryLinearizable(),
                node.state().term(),
                node.getCommittedMembers().getLogIndex());
        RaftEndpoint leader = node.getLeaderEndpoint();
        if (leader != null) {
            electionTimer.onLeaderKnown();
        }
        if (reported.membersIndex() != before.membersIndex()
                && leader != null
                && !node.state().isKnownMember(leader)) {
            onDead(Model.member(leader));
        }
        if (!reported.equals(before)) {
            listener.onChange();
        }
    }

    private void onTerminated() {
        close();
        // The members do not tell: one task may apply both the removal and a later addition. The report is complete.
        if (node.getReport().join().getResult().getReason() == RaftNodeReportReason.FATAL_FAILURE) {
            context.exit().accept("the Raft engine has failed");
        } else {
            listener.onRemoved();
        }
    }

    private final class Sender implements Transport {
        @Override
        public void send(RaftEndpoint to, RaftMessage message) {
            if (to.equals(Model.ABSENT_VOTER) || electionTimer.suppresses(message)) {
                return;
            }
            byte[] bytes = MessageCodec.encode(message);
            tasks.send(() -> listener.send(Model.member(to), bytes));
            electionTimer.onSent(message);
            shortcuts.onSent(to, message);
        }

        @Override
        public boolean isReachable(RaftEndpoint member) {
            return true;
        }
    }

    private final class Applier implements io.microraft.statemachine.StateMachine {
        private final Consensus.StateMachine machine;
        private long bytesSinceSnapshot;

        Applier(Consensus.StateMachine machine) {
            this.machine = machine;
        }

        @Override
        public Object runOperation(long index, Object operation) {
            byte[] command = (byte[]) operation;
            if (command.length > 0) {
                orExit(() -> machine.apply(index, command));
            }
            bytesSinceSnapshot += command.length;
            if (bytesSinceSnapshot > SNAPSHOT_BYTES) {
                bytesSinceSnapshot = 0;
                node.takeSnapshot();
            }
            return index;
        }

        @Override
        public void takeSnapshot(long index, Consumer<Object> chunks) {
            bytesSinceSnapshot = 0;
            orExit(() -> machine.snapshot().forEach(chunks));
        }

        @Override
        public void installSnapshot(long index, List<Object> chunks) {
            orExit(() -> machine.restore(chunks.stream().map(byte[].class::cast).toList()));
        }

        @Override
        public Object getNewTermOperation() {
            return NO_COMMAND;
        }

        /** MicroRaft would log a failure and continue with a state that differs from that of the others. */
        private void orExit(Runnable step) {
            try {
                step.run();
            } catch (RuntimeException | Error e) {
                close();
                LOG.error("the state machine has failed", e);
                context.exit().accept("the state of the quorum is broken: " + e);
            }
        }
    }
}
