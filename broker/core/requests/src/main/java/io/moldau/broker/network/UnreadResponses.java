package io.moldau.broker.network;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.transport.Parts;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Limits the memory of the results and reports that the clients of one listener on one loop have not read. A request of
 * a few bytes can ask for megabytes, on any number of connections. The oldest responses lose their connections, so
 * clients that do not read cannot lock out the others. On that loop only.
 */
final class UnreadResponses {
    private static final Set<ApiKey> LIMITED = EnumSet.of(
            ApiKey.QUERY,
            ApiKey.SCAN,
            ApiKey.DESCRIBE_RELATIONS,
            ApiKey.DESCRIBE_RULES,
            ApiKey.DESCRIBE_JOBS,
            ApiKey.DESCRIBE_AUDIT);

    private record Unread(ClientConnection connection, long bytes) {}

    private final long limitBytes;

    /** The oldest first. */
    private final Map<Request, Unread> responses = new LinkedHashMap<>();

    private long usedBytes;

    /** @param limitBytes of all responses but the newest, which may have any size */
    UnreadResponses(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** Counts a response that its connection is about to send. */
    void add(Request request, Outcome.Response response, ClientConnection connection) {
        if (!LIMITED.contains(request.header().apiKey())) {
            return;
        }
        while (usedBytes > limitBytes) {
            Map.Entry<Request, Unread> oldest = responses.entrySet().iterator().next();
            ClientConnection slow = oldest.getValue().connection();
            remove(oldest.getKey());
            // In a task of its own, because it may be the calling connection.
            slow.loop()
                    .execute(() ->
                            slow.authenticator().close("its unread response holds memory that other connections need"));
        }
        long bytes = Parts.sizeInBytes(response.parts());
        responses.put(request, new Unread(connection, bytes));
        usedBytes += bytes;
    }

    /** The kernel has the response, or its connection has ended. May be called again. */
    void remove(Request request) {
        Unread removed = responses.isEmpty() ? null : responses.remove(request);
        if (removed != null) {
            usedBytes -= removed.bytes();
        }
    }
}
