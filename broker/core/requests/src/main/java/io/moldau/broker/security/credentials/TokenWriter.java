package io.moldau.broker.security.credentials;

import io.moldau.config.TokenConfig;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.controller.store.TokenNode;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.DelegationToken;
import io.moldau.protocol.security.Principal;
import io.moldau.protocol.wire.Uuid;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates, renews and deletes delegation tokens. Any thread may call; results arrive on the store's loop, and are in
 * force on this broker by then.
 *
 * <p>Each change reads the token from the store and writes only over that version: a renewal does not bring back a
 * token that another broker has just deleted, and a token that another broker has just renewed is not deleted as
 * expired.
 */
public final class TokenWriter {
    private static final Logger LOG = LoggerFactory.getLogger(TokenWriter.class);
    /** The limit on attempts when writes conflict with other brokers. */
    private static final int MAX_ATTEMPTS = 10;

    private final TokenConfig config;
    private final TokenFeed feed;
    private final MetadataStore store;
    private final Loop loop;
    private final Clock clock;
    private final RandomGenerator random;
    private final TokenLimits limits = new TokenLimits();

    /** The token after a change, or an error and null. */
    public record Result(ErrorCode error, @Nullable DelegationToken token) {
        /** The token's expiry; -1 after an error. */
        public long expiryMs() {
            return token == null ? -1 : token.expiryMs();
        }
    }

    /** Decides about a stored token: returns the new one, null to delete it, or throws {@link ApiException}. */
    private interface Edit {
        @Nullable
        DelegationToken apply(DelegationToken stored, long nowMs);
    }

    /** @param random for ids, which are not secret; used on {@code loop}, the store's */
    public TokenWriter(
            TokenConfig config, TokenFeed feed, MetadataStore store, Loop loop, Clock clock, RandomGenerator random) {
        this.config = config;
        this.feed = feed;
        this.store = store;
        this.loop = loop;
        this.clock = clock;
        this.random = random;
    }

    /** Creates a token; with a lifetime of 0 or less, for as long as the broker allows. */
    public void create(
            Principal owner, Principal requester, List<Principal> renewers, long lifetimeMs, Consumer<Result> done) {
        loop.run(() -> {
            long nowMs = clock.wallMs();
            long longestMs = Math.min(config.maxLifetimeMs(), Long.MAX_VALUE - nowMs);
            long maxMs = nowMs + (lifetimeMs <= 0 ? longestMs : Math.min(lifetimeMs, longestMs));
            String id = new Uuid(random.nextLong(), random.nextLong()).toString();
            DelegationToken token = new DelegationToken(id, owner, requester, renewers, nowMs, maxMs, maxMs)
                    .validFor(config.renewPeriodMs(), nowMs);
            if (!limits.tryChange(requester, nowMs)) {
                done.accept(new Result(ErrorCode.THROTTLING_QUOTA_EXCEEDED, null));
            } else if (!TokenLimits.fits(token, feed.tokens().values())) {
                LOG.warn(
                        "refused a delegation token to {}: it is too large, or there are too many",
                        LogSafe.safe(requester.toString()));
                done.accept(new Result(ErrorCode.POLICY_VIOLATION, null));
            } else {
                commit(
                        id,
                        token,
                        StoreOp.create(StorePaths.token(id), TokenNode.encode(token)),
                        stored -> done.accept(stored.isDone() ? new Result(ErrorCode.NONE, token) : failed(stored)));
            }
        });
    }

    /** Makes a token valid for a period from now; if that is negative, for the broker's default. */
    public void renew(Principal client, byte[] hmac, long periodMs, Consumer<Result> done) {
        expire(client, hmac, periodMs < 0 ? config.renewPeriodMs() : periodMs, done);
    }

    /** Lets a token expire after a period from now; if that is negative, deletes it at once. */
    public void expire(Principal client, byte[] hmac, long periodMs, Consumer<Result> done) {
        Edit edit = (token, nowMs) -> {
            if (!token.isRenewableBy(client)) {
                throw new ApiException(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH);
            } else if (periodMs < 0) {
                return null;
            } else if (token.isExpired(nowMs)) {
                throw new ApiException(ErrorCode.DELEGATION_TOKEN_EXPIRED);
            } else if (!limits.tryChange(client, nowMs)) {
                throw new ApiException(ErrorCode.THROTTLING_QUOTA_EXCEEDED);
            }
            return token.validFor(periodMs, nowMs);
        };
        loop.run(() -> {
            String id = feed.idOf(hmac);
            if (id == null) {
                done.accept(new Result(ErrorCode.DELEGATION_TOKEN_NOT_FOUND, null));
            } else {
                change(id, edit, MAX_ATTEMPTS, done);
            }
        });
    }

    /** Deletes expired tokens at the configured interval from now on. Every broker does so. */
    public void scheduleDeletions() {
        loop.schedule(config.checkIntervalMs(), () -> {
            List<DelegationToken> expired = feed.tokens().values().stream()
                    .filter(token -> token.isExpired(clock.wallMs()))
                    .toList();
            deleteRest(expired.iterator(), this::scheduleDeletions);
        });
    }

    private void deleteRest(Iterator<DelegationToken> expired, Runnable done) {
        if (expired.hasNext()) {
            change(
                    expired.next().id(),
                    (token, nowMs) -> token.isExpired(nowMs) ? null : token,
                    MAX_ATTEMPTS,
                    result -> deleteRest(expired, done));
        } else {
            done.run();
        }
    }

    private void change(String id, Edit edit, int attemptsLeft, Consumer<Result> done) {
        store.read(StorePaths.token(id), read -> {
            if (!read.isDone()) {
                done.accept(failed(read));
                return;
            }
            StoredNode node = read.value().orElse(null);
            feed.onRead(id, node);
            DelegationToken before = feed.tokens().get(id);
            if (node == null || before == null) {
                done.accept(new Result(ErrorCode.DELEGATION_TOKEN_NOT_FOUND, null));
            } else {
                write(before, node.version(), edit, attemptsLeft, done);
            }
        });
    }

    private void write(DelegationToken before, int version, Edit edit, int attemptsLeft, Consumer<Result> done) {
        long nowMs = clock.wallMs();
        DelegationToken after;
        try {
            after = edit.apply(before, nowMs);
        } catch (ApiException e) {
            done.accept(new Result(e.error(), null));
            return;
        }
        String path = StorePaths.token(before.id());
        StoreOp op =
                after == null ? new StoreOp.Delete(path, version) : StoreOp.set(path, TokenNode.encode(after), version);
        commit(before.id(), after, op, stored -> {
            if (stored.isDone()) {
                done.accept(new Result(ErrorCode.NONE, after == null ? before.validFor(0, nowMs) : after));
            } else if (attemptsLeft > 1
                    && (stored.failedWith(StoreError.BAD_VERSION) || stored.failedWith(StoreError.NO_NODE))) {
                change(before.id(), edit, attemptsLeft - 1, done);
            } else {
                done.accept(failed(stored));
            }
        });
    }

    private void commit(String id, @Nullable DelegationToken after, StoreOp op, Consumer<Outcome<?>> done) {
        store.commit(List.of(op, TokenNode.notification(id)), stored -> {
            if (stored.isDone()) {
                feed.onStored(id, after);
                LOG.info(
                        "delegation token {} {}",
                        id,
                        after == null
                                ? "is deleted"
                                : "of " + LogSafe.safe(after.owner().toString()) + " is valid until "
                                        + Instant.ofEpochMilli(after.expiryMs()));
            }
            done.accept(stored);
        });
    }

    /** The responses of these APIs have no field for a message. */
    private static Result failed(Outcome<?> refusal) {
        LOG.warn("cannot change a delegation token: {}", refusal);
        return new Result(ErrorCode.UNKNOWN_SERVER_ERROR, null);
    }
}
