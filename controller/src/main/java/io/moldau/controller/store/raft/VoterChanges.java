package io.moldau.controller.store.raft;

import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.quorum.QuorumMessage;
import io.moldau.protocol.runtime.Loop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs the calls of operators. Each asks the leader for the members again and again, and requests the next step towards
 * its goal, so it survives a change of the leader. On the store's loop.
 */
final class VoterChanges implements QuorumAdmin {
    private static final long POLL_MS = 100;
    private static final long DESCRIBE_TIMEOUT_MS = 10_000;
    private static final long CHANGE_TIMEOUT_MS = 30_000;
    /** A learner that lacks more entries would delay commits as a voter. */
    private static final long MAX_LAG = 16;

    private record Described(Members members, QuorumStatus status) {}

    private final QuorumContext context;
    private final Consumer<QuorumMessage> toLeader;
    private final Diagnosis diagnosis;
    /** By nonce. */
    private final Map<Long, Consumer<Described>> calls = new HashMap<>();

    VoterChanges(QuorumContext context, Consumer<QuorumMessage> toLeader, Diagnosis diagnosis) {
        this.diagnosis = diagnosis;
        this.context = context;
        this.toLeader = toLeader;
    }

    @Override
    public CompletableFuture<QuorumStatus> describe() {
        return poll(
                diagnosis.hasLostMajority() ? 0 : DESCRIBE_TIMEOUT_MS,
                () -> "the quorum has no leader: " + diagnosis.whyNoLeader(),
                now -> true);
    }

    @Override
    public CompletableFuture<QuorumStatus> addVoter(int brokerId) {
        return change(
                before -> {
                    if (running(before.observers(), brokerId).isEmpty() && !hasVoter(before, brokerId)) {
                        throw new ApiException(
                                ErrorCode.BROKER_ID_NOT_REGISTERED,
                                "broker " + brokerId
                                        + " does not observe the quorum: start it with quorum.voters first");
                    } else if (running(before.observers(), brokerId).isEmpty()
                            || running(before.voters(), brokerId).isPresent()) {
                        throw new ApiException(ErrorCode.DUPLICATE_VOTER, "broker " + brokerId + " is a voter already");
                    }
                },
                now -> {
                    boolean added = running(now.status().voters(), brokerId).isPresent();
                    if (!added) {
                        running(now.status().observers(), brokerId).ifPresent(observer -> promote(observer, now));
                    }
                    return added;
                });
    }

    private void promote(QuorumStatus.Progress observer, Described now) {
        Members members = now.members();
        if (!members.learners().contains(observer.member())) {
            // An earlier call may have left a learner behind, and the engine takes only a few.
            now.status().observers().stream()
                    .filter(each -> each.silentMs() < 0)
                    .findFirst()
                    .ifPresentOrElse(
                            gone -> request(members, Consensus.Change.REMOVE, gone.member()),
                            () -> request(members, Consensus.Change.ADD_LEARNER, observer.member()));
        } else if (observer.matchIndex()
                >= Math.max(members.index(), now.status().commitIndex() - MAX_LAG)) {
            voter(members, observer.member().id())
                    .ifPresentOrElse(
                            withLostDisk -> request(members, Consensus.Change.REMOVE, withLostDisk),
                            () -> request(members, Consensus.Change.PROMOTE, observer.member()));
        }
    }

    @Override
    public CompletableFuture<QuorumStatus> removeVoter(int brokerId) {
        return change(
                before -> {
                    if (!hasVoter(before, brokerId)) {
                        throw new ApiException(ErrorCode.VOTER_NOT_FOUND, "broker " + brokerId + " is no voter");
                    }
                },
                now -> {
                    Optional<Member> voter = voter(now.members(), brokerId);
                    if (voter.isPresent()) {
                        requireMajorityWithout(now.status(), brokerId);
                        request(now.members(), Consensus.Change.REMOVE, voter.get());
                    }
                    return voter.isEmpty();
                });
    }

    private static void requireMajorityWithout(QuorumStatus status, int brokerId) {
        long running = status.voters().stream()
                .filter(voter -> voter.member().id() != brokerId && voter.silentMs() >= 0)
                .count();
        if (running <= (status.voters().size() - 1) / 2) {
            throw new ApiException(
                    ErrorCode.INVALID_REQUEST,
                    "without broker " + brokerId + " no majority of the voters would run: start or add another first");
        }
    }

    private static boolean hasVoter(QuorumStatus status, int brokerId) {
        return status.voters().stream().anyMatch(voter -> voter.member().id() == brokerId);
    }

    private static Optional<Member> voter(Members members, int brokerId) {
        return members.voters().stream().filter(voter -> voter.id() == brokerId).findFirst();
    }

    private static Optional<QuorumStatus.Progress> running(List<QuorumStatus.Progress> brokers, int brokerId) {
        return brokers.stream()
                .filter(each -> each.member().id() == brokerId && each.silentMs() >= 0)
                .findFirst();
    }

    private void request(Members members, Consensus.Change change, Member member) {
        toLeader.accept(new QuorumMessage.ChangeMembers(members.index(), change.name(), member.data()));
    }

    private CompletableFuture<QuorumStatus> change(Consumer<QuorumStatus> check, Predicate<Described> step) {
        return describe()
                .thenAccept(check)
                .thenCompose(checked -> poll(
                        CHANGE_TIMEOUT_MS,
                        () -> "the change of the voters is not complete yet: check their status, and repeat it",
                        step));
    }

    /** Passes descriptions to {@code step} until it returns true or throws an {@link ApiException}. */
    private CompletableFuture<QuorumStatus> poll(
            long timeoutMs, Supplier<String> onTimeout, Predicate<Described> step) {
        CompletableFuture<QuorumStatus> result = new CompletableFuture<>();
        long nonce = context.random().nextLong();
        calls.put(nonce, now -> {
            try {
                if (step.test(now)) {
                    result.complete(now.status());
                }
            } catch (ApiException e) {
                result.completeExceptionally(e);
            }
        });
        Loop.Timer timeout = context.loop()
                .schedule(
                        timeoutMs,
                        () -> result.completeExceptionally(
                                new ApiException(ErrorCode.REQUEST_TIMED_OUT, onTimeout.get())));
        ask(nonce);
        return result.whenComplete((status, error) -> {
            timeout.cancel();
            calls.remove(nonce);
        });
    }

    private void ask(long nonce) {
        if (calls.containsKey(nonce)) {
            toLeader.accept(new QuorumMessage.Describe(nonce));
            context.loop().schedule(POLL_MS, () -> ask(nonce));
        }
    }

    void onDescription(QuorumMessage.Description description) {
        calls.getOrDefault(description.nonce(), late -> {})
                .accept(new Described(Members.of(description.members()), QuorumStatus.of(description.status())));
    }
}
