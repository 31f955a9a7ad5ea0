package io.moldau.broker.telemetry;

import io.moldau.protocol.api.ErrorCode;
import java.net.InetSocketAddress;

/** Holds one client to its interval, while its connection and its terms stay the same. Owned by one loop. */
final class PushInterval {

    private final InetSocketAddress peer;
    private final int termsId;
    private final long intervalNs;

    /** When the last request was let through. */
    private long lastNs;

    /** Clients push at a random time after they have asked, which may be early. */
    private boolean mayPushAtOnce = true;

    private boolean mayAskAtOnce = true;
    private boolean hasTerminated;

    PushInterval(Client client, Terms terms) {
        this.peer = client.peer();
        this.termsId = terms.id();
        this.intervalNs = terms.intervalMs() * 1_000_000L;
    }

    boolean isFor(Client client, Terms terms) {
        return peer.equals(client.peer()) && termsId == terms.id();
    }

    /** Notes that the client asks for its terms; the answer's error. */
    ErrorCode onAsk(long nowNs) {
        if (!mayAskAtOnce && nowNs - lastNs < intervalNs) {
            return ErrorCode.THROTTLING_QUOTA_EXCEEDED;
        }
        lastNs = nowNs;
        mayAskAtOnce = false;
        mayPushAtOnce = true;
        return ErrorCode.NONE;
    }

    /** Notes a push; the answer's error. The last push of a client may come at any time. */
    ErrorCode onPush(long nowNs, boolean isLast) {
        if (hasTerminated) {
            return ErrorCode.INVALID_REQUEST;
        }
        hasTerminated = isLast;
        mayAskAtOnce = false;
        if (!isLast && !mayPushAtOnce && nowNs - lastNs < intervalNs) {
            return ErrorCode.THROTTLING_QUOTA_EXCEEDED;
        }
        lastNs = nowNs;
        mayPushAtOnce = false;
        return ErrorCode.NONE;
    }

    /** Notes the answer to a push: two errors tell the client to ask again at once. */
    void onPushed(ErrorCode error) {
        mayAskAtOnce = error == ErrorCode.UNKNOWN_SUBSCRIPTION_ID || error == ErrorCode.UNSUPPORTED_COMPRESSION_TYPE;
    }
}
