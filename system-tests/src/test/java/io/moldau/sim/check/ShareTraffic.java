package io.moldau.sim.check;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.RequestHeader;
import io.moldau.protocol.api.ResponseHeader;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.Messages;
import io.moldau.protocol.message.ShareAcknowledgeRequest;
import io.moldau.protocol.message.ShareAcknowledgeResponse;
import io.moldau.protocol.message.ShareFetchRequest;
import io.moldau.protocol.message.ShareFetchResponse;
import io.moldau.protocol.message.ShareFetchResponse.AcquiredRecords;
import io.moldau.protocol.wire.WireReader;
import io.moldau.sim.network.Tamper;
import io.moldau.sim.runtime.Timeline;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Watches the share sessions of one group on one topic, and keeps what has happened to each record. A leader acts at
 * some moment between the arrival of a request and that of its response; the rules allow for any such moment.
 */
public final class ShareTraffic implements Tamper {
    static final byte ACCEPT = 1;
    static final byte REJECT = 3;
    static final byte RENEW = 4;

    /** The leader epochs of a partition, as far as an observer of the whole cluster knows them. */
    public interface Epochs {
        /** The epoch in which this machine's broker believes that it leads; -1 if it does not. */
        int ledBy(String host, int partition);

        /** The highest epoch so far. */
        int latest(int partition);
    }

    /** A session has lasted at least until the arrival of its last request that succeeded. */
    static final class Session {
        long aliveMs;
    }

    /** A request with its response. */
    static final class Exchange {
        final RequestHeader header;
        final String host;
        final String member;
        final Session session;
        final long number;
        final long arrivedMs;
        final int[] ledAtArrival;
        final int[] ledAtAnswer;
        final int[] latestAtAnswer;

        /** By partition, the result of the acknowledgements. */
        final Map<Integer, ErrorCode> results = new HashMap<>();

        long answeredMs = Long.MAX_VALUE;
        ErrorCode error = ErrorCode.REQUEST_TIMED_OUT;

        Exchange(
                RequestHeader header, String host, String member, Session session, long number, long nowMs, int[] led) {
            this.header = header;
            this.host = host;
            this.member = member;
            this.session = session;
            this.number = number;
            this.arrivedMs = nowMs;
            this.ledAtArrival = led;
            this.ledAtAnswer = new int[led.length];
            this.latestAtAnswer = new int[led.length];
        }

        ErrorCode result(int partition) {
            return results.getOrDefault(partition, error);
        }

        /** The epoch of the leader that has acted; -1 if it may have changed meanwhile. */
        int epoch(int partition) {
            return ledAtArrival[partition] == ledAtAnswer[partition] ? ledAtArrival[partition] : -1;
        }

        /** The leader that has acted had at most this epoch. */
        int highestEpoch(int partition) {
            return ledAtAnswer[partition] < 0 ? latestAtAnswer[partition] : ledAtAnswer[partition];
        }

        @Override
        public String toString() {
            return member + " at " + host + Arrays.toString(ledAtArrival) + " in " + arrivedMs + ".."
                    + (answeredMs == Long.MAX_VALUE ? "" : answeredMs) + " ms " + results;
        }
    }

    record Delivery(Exchange exchange, int count) {}

    record Acknowledgement(Exchange exchange, byte type) {}

    /** The history of one offset; both lists are in the order of arrival. */
    record Story(List<Delivery> deliveries, List<Acknowledgement> acknowledgements) {}

    private final Timeline timeline;
    private final Epochs epochs;
    private final List<NavigableMap<Long, Story>> stories = new ArrayList<>();
    private final IdentityHashMap<Object, Exchange> last = new IdentityHashMap<>();
    private long requests;
    private final Set<Exchange> unansweredFetches = new HashSet<>();
    private boolean queueIsEmpty;

    public ShareTraffic(Timeline timeline, int partitions, Epochs epochs) {
        this.timeline = timeline;
        this.epochs = epochs;
        IntStream.range(0, partitions).forEach(partition -> stories.add(new TreeMap<>()));
    }

    Story story(int partition, long offset) {
        return stories.get(partition).computeIfAbsent(offset, any -> new Story(new ArrayList<>(), new ArrayList<>()));
    }

    List<NavigableMap<Long, Story>> stories() {
        return stories;
    }

    /** Each of these may have been a delivery that no member has seen. */
    int unansweredFetches() {
        return unansweredFetches.size();
    }

    /** Every record is finished, so later fetches deliver nothing, whether they get a response or not. */
    public void onQueueEmpty() {
        queueIsEmpty = true;
    }

    @Override
    public ByteBuf arrives(Object connection, String from, String to, boolean request, ByteBuf frame) {
        if (request) {
            ApiKey api = ApiKey.byId(frame.getShort(frame.readerIndex()));
            if (api == ApiKey.SHARE_FETCH || api == ApiKey.SHARE_ACKNOWLEDGE) {
                onRequest(connection, to, new WireReader(frame.slice()));
            }
        } else {
            Exchange asked = last.get(connection);
            if (asked != null && asked.header.correlationId() == frame.getInt(frame.readerIndex())) {
                onResponse(asked, new WireReader(frame.slice()));
            }
        }
        return frame;
    }

    private void onRequest(Object connection, String host, WireReader in) {
        RequestHeader header = RequestHeader.read(in);
        ApiMessage message = Messages.readRequest(header.apiKey(), in, header.apiVersion());
        if (message instanceof ShareFetchRequest fetch) {
            Exchange exchange = begin(connection, header, host, fetch.memberId(), fetch.shareSessionEpoch());
            if (!queueIsEmpty) {
                unansweredFetches.add(exchange);
            }
            fetch.topics()
                    .forEach(topic -> topic.partitions()
                            .forEach(row -> row.acknowledgementBatches()
                                    .forEach(run -> note(
                                            exchange,
                                            row.partitionIndex(),
                                            run.firstOffset(),
                                            run.lastOffset(),
                                            run.acknowledgeTypes()))));
        } else if (message instanceof ShareAcknowledgeRequest only) {
            Exchange exchange = begin(connection, header, host, only.memberId(), only.shareSessionEpoch());
            only.topics()
                    .forEach(topic -> topic.partitions()
                            .forEach(row -> row.acknowledgementBatches()
                                    .forEach(run -> note(
                                            exchange,
                                            row.partitionIndex(),
                                            run.firstOffset(),
                                            run.lastOffset(),
                                            run.acknowledgeTypes()))));
        }
    }

    private Exchange begin(Object connection, RequestHeader header, String host, @Nullable String member, int epoch) {
        Exchange before = last.get(connection);
        Exchange exchange = new Exchange(
                header,
                host,
                String.valueOf(member),
                before == null || epoch == 0 ? new Session() : before.session,
                requests++,
                timeline.nowMs(),
                IntStream.range(0, stories.size())
                        .map(partition -> epochs.ledBy(host, partition))
                        .toArray());
        last.put(connection, exchange);
        return exchange;
    }

    private void note(Exchange exchange, int partition, long first, long end, List<Byte> types) {
        for (long offset = first; offset <= end; offset++) {
            byte type = types.get(types.size() == 1 ? 0 : (int) (offset - first));
            story(partition, offset).acknowledgements().add(new Acknowledgement(exchange, type));
        }
    }

    private void onResponse(Exchange exchange, WireReader in) {
        RequestHeader header = exchange.header;
        var unused = ResponseHeader.read(in, header.apiKey(), header.apiVersion());
        ApiMessage message = Messages.readResponse(header.apiKey(), in, header.apiVersion());
        exchange.answeredMs = timeline.nowMs();
        for (int partition = 0; partition < stories.size(); partition++) {
            exchange.ledAtAnswer[partition] = epochs.ledBy(exchange.host, partition);
            exchange.latestAtAnswer[partition] = exchange.ledAtAnswer[partition] < 0 ? epochs.latest(partition) : -1;
        }
        if (message instanceof ShareFetchResponse fetched) {
            unansweredFetches.remove(exchange);
            exchange.error = ErrorCode.of(fetched.errorCode());
            fetched.responses()
                    .forEach(topic -> topic.partitions().forEach(row -> {
                        exchange.results.put(row.partitionIndex(), ErrorCode.of(row.acknowledgeErrorCode()));
                        row.acquiredRecords().forEach(range -> deliver(exchange, row.partitionIndex(), range));
                    }));
        } else if (message instanceof ShareAcknowledgeResponse only) {
            exchange.error = ErrorCode.of(only.errorCode());
            only.responses()
                    .forEach(topic -> topic.partitions()
                            .forEach(row -> exchange.results.put(row.partitionIndex(), ErrorCode.of(row.errorCode()))));
        }
        if (exchange.error == ErrorCode.NONE) {
            exchange.session.aliveMs = exchange.arrivedMs;
        }
    }

    private void deliver(Exchange exchange, int partition, AcquiredRecords range) {
        for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
            story(partition, offset).deliveries().add(new Delivery(exchange, range.deliveryCount()));
        }
    }
}
