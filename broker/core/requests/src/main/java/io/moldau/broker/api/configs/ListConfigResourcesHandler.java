package io.moldau.broker.api.configs;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ListConfigResourcesRequest;
import io.moldau.protocol.message.ListConfigResourcesResponse;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Names the topics and brokers, and the groups and subscriptions that have settings (KIP-1142). */
public final class ListConfigResourcesHandler implements ApiHandler<ListConfigResourcesRequest> {

    private static final List<Byte> TYPES = List.of(
            ConfigResource.GROUP,
            ConfigResource.CLIENT_METRICS,
            ConfigResource.BROKER_LOGGER,
            ConfigResource.BROKER,
            ConfigResource.TOPIC);

    private final Supplier<MetadataImage> image;
    private final GroupAndClientConfigs named;

    public ListConfigResourcesHandler(Supplier<MetadataImage> image, GroupAndClientConfigs named) {
        this.image = image;
        this.named = named;
    }

    @Override
    public void handle(Request request, ListConfigResourcesRequest message) {
        // Version 0 was ListClientMetricsResources.
        List<Byte> asked =
                request.header().apiVersion() == 0 ? List.of(ConfigResource.CLIENT_METRICS) : message.resourceTypes();
        if (!TYPES.containsAll(asked)) {
            throw new ApiException(ErrorCode.UNSUPPORTED_VERSION, "the request names an unknown type of resource");
        }
        request.respond(ListConfigResourcesResponse.builder()
                .configResources(TYPES.stream()
                        .filter(type -> asked.isEmpty() || asked.contains(type))
                        .flatMap(type -> names(type, request.listener())
                                .sorted()
                                .map(name -> new ListConfigResourcesResponse.ConfigResource(name, type)))
                        .toList())
                .build());
    }

    private Stream<String> names(byte type, String listener) {
        MetadataImage now = image.get();
        return switch (type) {
            case ConfigResource.TOPIC -> now.topics().keySet().stream();
            case ConfigResource.BROKER, ConfigResource.BROKER_LOGGER ->
                now.brokers().keySet().stream()
                        .filter(id -> now.address(id, listener) != null)
                        .map(String::valueOf);
            default -> named.ofType(type).stream().flatMap(stored -> stored.all().keySet().stream());
        };
    }
}
