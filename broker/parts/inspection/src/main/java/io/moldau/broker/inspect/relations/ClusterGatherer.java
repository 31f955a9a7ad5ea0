package io.moldau.broker.inspect.relations;

import io.moldau.broker.control.BrokerCalls;
import io.moldau.broker.control.Peers;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.snapshot.Source;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.FetchRelationsRequest;
import io.moldau.protocol.message.FetchRelationsRequest.WantedRelation;
import io.moldau.protocol.message.FetchRelationsResponse;
import io.moldau.protocol.relations.Relation;
import io.moldau.protocol.relations.RowCodec;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.RpcFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Gathers relations from this broker and, on the inter-broker listener, from the others. On the controller loop. */
public final class ClusterGatherer implements Gatherer {
    private static final int MAX_BACKOFF_MS = 100;

    private final Catalog catalog;
    private final LocalFragments local;
    private final Supplier<MetadataImage> metadata;
    private final Peers peers;
    private final Background background;
    private final BrokerCalls calls;

    /** The image from which {@link #brokers} was computed. */
    private MetadataImage image = MetadataImage.EMPTY;

    /** This broker, the live brokers, and those that have a replica. */
    private final Set<Integer> brokers = new TreeSet<>();

    /** Opens no connection. */
    public ClusterGatherer(
            Catalog catalog,
            LocalFragments local,
            Supplier<MetadataImage> metadata,
            Peers peers,
            Background background) {
        this.catalog = catalog;
        this.local = local;
        this.metadata = metadata;
        this.peers = peers;
        this.background = background;
        this.calls = new BrokerCalls(peers, MAX_BACKOFF_MS);
        brokers.add(local.brokerId());
    }

    @Override
    public void gather(List<Relation> relations, int timeoutMs, Consumer<Gathered> done) {
        peers.loop().execute(() -> {
            refresh();
            Map<Integer, List<WantedRelation>> wanted = byBroker(relations);
            Gather.<Map.Entry<Integer, List<WantedRelation>>, List<Fragment>>each(
                    peers.loop(),
                    List.copyOf(wanted.entrySet()),
                    (each, fetched) -> new Fetch(
                                    each.getKey(),
                                    new FetchRelationsRequest(each.getValue(), local.maxBytes() / wanted.size()),
                                    fetched)
                            .begin(timeoutMs),
                    all -> done.accept(
                            new Gathered(all.stream().flatMap(List::stream).toList())));
        });
    }

    @SuppressWarnings("ReferenceEquality") // images are immutable, and equals would compare every partition
    private void refresh() {
        MetadataImage latest = metadata.get();
        if (latest != image) {
            image = latest;
            brokers.clear();
            brokers.add(local.brokerId());
            brokers.addAll(image.brokerIds());
        }
    }

    private Map<Integer, List<WantedRelation>> byBroker(List<Relation> relations) {
        Map<String, Source<?>> sources = catalog.sources();
        Map<Integer, List<WantedRelation>> wanted = new TreeMap<>();
        for (Relation relation : relations) {
            Source<?> source = sources.get(relation.name());
            Set<Integer> holders = switch (source == null ? Source.Scope.ANY_BROKER : source.scope()) {
                case EACH_BROKER -> brokers;
                case ANY_BROKER -> Set.of(local.brokerId());
                case CONTROLLER -> Set.of(image.controllerId());
            };
            holders.forEach(broker -> wanted.computeIfAbsent(broker, id -> new ArrayList<>())
                    .add(new WantedRelation(relation.name(), relation.columnNames())));
        }
        return wanted;
    }

    /** The request to one broker. Its response or its timeout ends it, whichever comes first. */
    private final class Fetch {
        private final int broker;
        private final FetchRelationsRequest request;
        private final Consumer<List<Fragment>> done;
        private Loop.Timer timeout = () -> {};
        private boolean ended;

        Fetch(int broker, FetchRelationsRequest request, Consumer<List<Fragment>> done) {
            this.broker = broker;
            this.request = request;
            this.done = done;
        }

        void begin(int timeoutMs) {
            timeout = peers.loop().schedule(timeoutMs, () -> fail("it did not answer within " + timeoutMs + " ms"));
            if (broker == local.brokerId()) {
                local.capture(request, this::end);
                return;
            }
            calls.send(
                    broker,
                    request,
                    FetchRelationsResponse.class,
                    peers.timeoutMs(),
                    this::onResponse,
                    this::onFailure);
        }

        private void onResponse(FetchRelationsResponse response) {
            if (response.errorCode() != ErrorCode.NONE.code()) {
                fail("it answered " + ErrorCode.of(response.errorCode()));
            } else if (!ended) {
                background.run(() -> decode(response), peers.loop(), (fragments, error) -> {
                    if (fragments == null) {
                        fail(LocalFragments.reason(error));
                    } else {
                        end(fragments);
                    }
                });
            }
        }

        private List<Fragment> decode(FetchRelationsResponse response) {
            return response.fragments().stream()
                    .map(each -> new Fragment(
                            each.relation(), broker, each.capturedAtMs(), RowCodec.decode(each.rows()), each.failure()))
                    .toList();
        }

        private void onFailure(RpcFailure failure) {
            fail(
                    failure.kind() == RpcFailure.Kind.UNSUPPORTED_VERSION
                            ? "it has no relations: it runs Apache Kafka or an older Moldau"
                            : failure.toString());
        }

        private void fail(String reason) {
            end(LocalFragments.missing(request, broker, reason));
        }

        private void end(List<Fragment> fragments) {
            if (!ended) {
                ended = true;
                timeout.cancel();
                done.accept(fragments);
            }
        }
    }
}
