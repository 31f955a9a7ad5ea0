package io.moldau.consumer.group;

import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.MetadataRequest;
import io.moldau.protocol.message.MetadataRequest.MetadataRequestTopic;
import io.moldau.protocol.message.MetadataResponse;
import io.moldau.protocol.runtime.Ordered;
import io.moldau.protocol.transport.client.Backoff;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import io.moldau.protocol.wire.Uuid;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The names of the topics that a coordinator assigns by id. Asks brokers until it knows them all. On the loop only. */
final class TopicNames {

    /** The first version in which brokers look topics up by id. */
    private static final int BY_ID = 12;

    private final ClusterClient client;
    private final Backoff backoff;
    private final int requestTimeoutMs;
    private final Runnable onFound;
    private final Map<Uuid, String> names = new HashMap<>();
    private Set<Uuid> wanted = Set.of();
    private boolean asking;

    /** @param onFound runs when a name becomes known after {@link #want} */
    TopicNames(ClusterClient client, Backoff backoff, int requestTimeoutMs, Runnable onFound) {
        this.client = client;
        this.backoff = backoff;
        this.requestTimeoutMs = requestTimeoutMs;
        this.onFound = onFound;
    }

    /** Null while it is unknown. */
    @Nullable
    String of(Uuid id) {
        return names.get(id);
    }

    /** Looks up these topics, and forgets all others. */
    void want(Set<Uuid> ids) {
        wanted = Ordered.copyOf(ids);
        names.keySet().retainAll(wanted);
        client.metadata().topics().values().forEach(topic -> learn(topic.id(), topic.name()));
        if (!asking) {
            ask(1);
        }
    }

    private void learn(Uuid id, @Nullable String name) {
        if (name != null && wanted.contains(id)) {
            names.put(id, name);
        }
    }

    private void ask(int attempt) {
        List<MetadataRequestTopic> unknown = wanted.stream()
                .filter(id -> !names.containsKey(id))
                .map(id -> new MetadataRequestTopic(id, null))
                .toList();
        asking = !unknown.isEmpty();
        if (!asking) {
            return;
        }
        MetadataRequest request = MetadataRequest.builder()
                .topics(unknown)
                .allowAutoTopicCreation(false)
                .build();
        Call<MetadataResponse> call = Call.of(request, MetadataResponse.class, requestTimeoutMs, new RpcCallback<>() {
            @Override
            public void onResponse(MetadataResponse response, int version) {
                int known = names.size();
                response.topics().stream()
                        .filter(topic -> topic.errorCode() == ErrorCode.NONE.code())
                        .forEach(topic -> learn(topic.topicId(), topic.name()));
                if (names.size() > known) {
                    onFound.run();
                }
                askAgain(attempt);
            }

            @Override
            public void onFailure(RpcFailure failure) {
                askAgain(attempt);
            }
        });
        client.sendToAny(call.withVersions(BY_ID, call.maxVersion()));
    }

    private void askAgain(int attempt) {
        asking = names.size() < wanted.size();
        if (asking) {
            client.loop().schedule(Math.max(1, backoff.delayMs(attempt)), () -> ask(attempt + 1));
        }
    }
}
