package io.moldau.broker.coordinator.txn;

import io.moldau.config.TransactionConfig;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Aborts the transactions that have outlived their timeout, and removes the transactional ids that have expired. Owned
 * by the partition's loop.
 */
final class TransactionExpiration {

    private static final Logger LOG = LoggerFactory.getLogger(TransactionExpiration.class);

    /** The ids that one task checks, so that the loop can serve requests between tasks. */
    private static final int IDS_PER_TASK = 500;

    private final TransactionStateManager transactions;
    private final TransactionCompletion completion;
    private final TransactionConfig config;
    private final Loop loop;
    private final Clock clock;
    private Loop.@Nullable Timer abortTimer;
    private Loop.@Nullable Timer expirationTimer;
    private boolean ended;

    TransactionExpiration(
            TransactionStateManager transactions,
            TransactionCompletion completion,
            TransactionConfig config,
            Loop loop,
            Clock clock) {
        this.transactions = transactions;
        this.completion = completion;
        this.config = config;
        this.loop = loop;
        this.clock = clock;
    }

    void begin() {
        abortTimer = loop.schedule(config.abortIntervalMs(), this::abortTimedOut);
        expirationTimer = loop.schedule(config.idExpirationIntervalMs(), this::removeExpired);
    }

    void end() {
        ended = true;
        if (abortTimer != null) {
            abortTimer.cancel();
        }
        if (expirationTimer != null) {
            expirationTimer.cancel();
        }
    }

    private void abortTimedOut() {
        long nowMs = clock.wallMs();
        for (String id : transactions.open()) {
            TransactionMetadata open = transactions.find(id);
            if (open != null
                    && open.state() == TransactionState.ONGOING
                    && nowMs - open.startMs() > open.timeoutMs()
                    && !transactions.isPending(id)) {
                LOG.info("producer {}: its transaction is aborted after {} ms", open.producer(), open.timeoutMs());
                completion.decide(id, open.fenced(nowMs), error -> {});
            }
        }
        abortTimer = loop.schedule(config.abortIntervalMs(), this::abortTimedOut);
    }

    private void removeExpired() {
        remove(List.copyOf(transactions.all().keySet()).iterator());
    }

    private void remove(Iterator<String> ids) {
        if (ended) {
            return;
        }
        long nowMs = clock.wallMs();
        for (int i = 0; i < IDS_PER_TASK && ids.hasNext(); i++) {
            String id = ids.next();
            TransactionMetadata idle = transactions.find(id);
            if (idle != null
                    && !idle.state().isOpen()
                    && nowMs - idle.updateMs() >= config.idExpirationMs()
                    && !transactions.isPending(id)) {
                transactions.remove(id, TransactionExpiration::onRemoved);
            }
        }
        if (ids.hasNext()) {
            loop.execute(() -> remove(ids));
        } else {
            expirationTimer = loop.schedule(config.idExpirationIntervalMs(), this::removeExpired);
        }
    }

    private static void onRemoved(ErrorCode error) {
        if (error != ErrorCode.NONE) {
            LOG.debug("an unused transactional id may come back: {}", error);
        }
    }
}
