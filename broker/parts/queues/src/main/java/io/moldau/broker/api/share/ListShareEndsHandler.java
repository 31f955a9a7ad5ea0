package io.moldau.broker.api.share;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.records.PartitionCalls;
import io.moldau.broker.api.records.PartitionCalls.Call;
import io.moldau.broker.network.Request;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.partition.Reader;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.ListShareEndsRequest;
import io.moldau.protocol.message.ListShareEndsResponse;
import io.moldau.protocol.message.ListShareEndsResponse.ListShareEndsResponseEnd;
import java.util.List;
import java.util.Set;

/**
 * Tells the coordinator of a share group where partitions end for consumers. ListOffsets would need a permission on each
 * topic, which brokers need not have. Stateless.
 */
public final class ListShareEndsHandler implements ApiHandler<ListShareEndsRequest> {
    private static final long LATEST = -1;
    private static final int ANY_EPOCH = -1;

    private final Partitions partitions;

    public ListShareEndsHandler(Partitions partitions) {
        this.partitions = partitions;
    }

    @Override
    public void handle(Request request, ListShareEndsRequest message) {
        Reader consumer = new Reader.Consumer("", false, message.readCommitted());
        new PartitionCalls<Reader, ListShareEndsResponseEnd>(
                        Set.of(),
                        (partition, reader) -> new ListShareEndsResponseEnd(
                                ErrorCode.NONE.code(),
                                partition
                                        .reads()
                                        .findOffset(reader, LATEST, ANY_EPOCH)
                                        .offset()),
                        (reader, error) ->
                                new ListShareEndsResponseEnd(error.error().code(), -1))
                .run(
                        partitions,
                        request,
                        message.partitions().stream()
                                .map(id -> new Call<>(new TopicPartition(id.topic(), id.partition()), consumer))
                                .toList(),
                        ends -> request.respond(new ListShareEndsResponse(ErrorCode.NONE.code(), ends)));
    }

    @Override
    public ApiMessage failure(ListShareEndsRequest message, ApiException error) {
        return new ListShareEndsResponse(error.error().code(), List.of());
    }
}
