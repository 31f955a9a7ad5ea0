package io.moldau.broker.telemetry;

import static io.moldau.protocol.api.ErrorCode.INVALID_RECORD;
import static io.moldau.protocol.api.ErrorCode.INVALID_REQUEST;
import static io.moldau.protocol.api.ErrorCode.NONE;
import static io.moldau.protocol.api.ErrorCode.TELEMETRY_TOO_LARGE;
import static io.moldau.protocol.api.ErrorCode.THROTTLING_QUOTA_EXCEEDED;
import static io.moldau.protocol.api.ErrorCode.UNKNOWN_SUBSCRIPTION_ID;
import static io.moldau.protocol.api.ErrorCode.UNSUPPORTED_COMPRESSION_TYPE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.Zstd;
import io.moldau.broker.api.ServedHandlers;
import io.moldau.broker.api.telemetry.GetTelemetrySubscriptionsHandler;
import io.moldau.broker.api.telemetry.PushTelemetryHandler;
import io.moldau.broker.network.DeprecatedRequests.Software;
import io.moldau.config.BrokerConfig;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.GetTelemetrySubscriptionsRequest;
import io.moldau.protocol.message.GetTelemetrySubscriptionsResponse;
import io.moldau.protocol.message.PushTelemetryRequest;
import io.moldau.protocol.message.PushTelemetryResponse;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.runtime.Timeline;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What clients are asked to push, the errors of their pushes, and the bounds on what is kept. */
class TelemetryTest {

    private static final int INTERVAL_MS = 1_000;
    private static final int MAX_BYTES = 20_000;
    private static final int ZSTD = 4;
    private static final byte[] ONE = data(gauge("app.one", 1));

    private final Timeline timeline = new Timeline();
    private final Telemetry telemetry = new Telemetry(
            BrokerConfig.of(Map.of(
                            "telemetry.max.bytes", Integer.toString(MAX_BYTES),
                            "moldau.telemetry.max.clients", "2",
                            "moldau.telemetry.max.series", "5",
                            "moldau.telemetry.memory.bytes", "10000"))
                    .settings(),
            timeline.loop("telemetry"),
            timeline.background(),
            timeline.clock());
    private final ServedHandlers served = new ServedHandlers(
            timeline,
            new GetTelemetrySubscriptionsHandler(telemetry, new Random(1)),
            new PushTelemetryHandler(telemetry));

    TelemetryTest() {
        telemetry.subscribe(Map.of("s", Map.of("metrics", "app.", "interval.ms", Integer.toString(INTERVAL_MS))));
    }

    private static byte[] field(int number, byte[]... parts) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write((number << 3) | Proto.BYTES);
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        for (; length > 0x7f; length >>>= 7) {
            out.write(length | 0x80);
        }
        out.write(length);
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }

    private static byte[] fixed(int number, long bits) {
        return ByteBuffer.allocate(9)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put((byte) ((number << 3) | Proto.FIXED64))
                .putLong(bits)
                .array();
    }

    private static byte[] label(int number, String key, String value) {
        return field(number, field(1, key.getBytes(UTF_8)), field(2, field(1, value.getBytes(UTF_8))));
    }

    private static byte[] gauge(String name, double value, byte[]... labels) {
        byte[][] point = Arrays.copyOf(labels, labels.length + 1);
        point[labels.length] = fixed(4, Double.doubleToLongBits(value));
        return field(2, field(1, name.getBytes(UTF_8)), field(5, field(1, point)));
    }

    private static byte[] data(byte[]... metrics) {
        return field(1, field(2, metrics));
    }

    private static byte[][] labels(int count, String value) {
        return IntStream.range(0, count).mapToObj(i -> label(7, "l" + i, value)).toArray(byte[][]::new);
    }

    private GetTelemetrySubscriptionsResponse ask(Uuid id) {
        return served.ask(new GetTelemetrySubscriptionsRequest(id), GetTelemetrySubscriptionsResponse.class)
                .response();
    }

    private ErrorCode push(Uuid id, int subscription, boolean isLast, int codec, byte[] metrics) {
        PushTelemetryRequest request = new PushTelemetryRequest(id, subscription, isLast, (byte) codec, metrics);
        return ErrorCode.of(
                served.ask(request, PushTelemetryResponse.class).response().errorCode());
    }

    private ErrorCode push(GetTelemetrySubscriptionsResponse terms, int codec, byte[] metrics) {
        return push(terms.clientInstanceId(), terms.subscriptionId(), false, codec, metrics);
    }

    private ErrorCode pushAsNewClient(byte[] metrics) {
        return push(ask(Uuid.ZERO), 0, metrics);
    }

    private List<Series> kept() {
        return telemetry.metrics().latest().stream()
                .flatMap(push -> push.series().stream())
                .toList();
    }

    private static Client client(String clientId, String principal) {
        InetSocketAddress peer = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        return new Client(new Uuid(7, 7), clientId, principal, new Software("java", "4.4.0"), peer);
    }

    @Test
    void aClientGetsTheUnionOfItsSubscriptionsAndTheShortestInterval() {
        telemetry.subscribe(Map.of(
                "all", Map.of("metrics", "b,a", "interval.ms", "3600000"),
                "some",
                        Map.of(
                                "metrics",
                                "c",
                                "interval.ms",
                                "200",
                                "match",
                                "client_id=x.*,client_software_name=java"),
                "costly", Map.of("metrics", "*", "match", "client_id=(.*y){30}z"),
                "invalid", Map.of("metrics", "*", "match", "client_id=(")));

        assertThat(telemetry.termsOf(client("xy", "User:a")))
                .returns(List.of("a", "b", "c"), Terms::metrics)
                .returns(200, Terms::intervalMs);
        assertThat(telemetry.termsOf(client("y".repeat(200), "User:a")))
                .returns(List.of("a", "b"), Terms::metrics)
                .returns(300_000, Terms::intervalMs);
    }

    @Test
    void keepsTheLatestValuesOfWhatWasAskedForUntilTheyExpire() {
        GetTelemetrySubscriptionsResponse terms = ask(Uuid.ZERO);
        assertThat(terms.deltaTemporality()).isFalse();
        assertThat(push(terms, 0, ONE)).isEqualTo(NONE);
        timeline.advance(30_000);
        byte[] cumulativeAndMonotonic = {2 << 3, 2, 3 << 3, 1};
        byte[] counter = field(
                2,
                field(7, field(1, fixed(6, 42), label(7, "node-id", "1")), cumulativeAndMonotonic),
                field(1, "app.sent".getBytes(UTF_8)));
        byte[] resource = field(1, field(2, counter, gauge("other", 1)), field(1, label(1, "group_id", "g")));

        assertThat(push(terms, ZSTD, Zstd.compress(resource))).isEqualTo(NONE);
        timeline.advance(59_999);
        assertThat(kept()).containsExactly(new Series("app.sent", Map.of("group_id", "g", "node_id", "1"), true, 42));
        timeline.advance(1);
        assertThat(kept()).isEmpty();
    }

    @Test
    void holdsAClientToItsIntervalExceptForItsLastPush() {
        GetTelemetrySubscriptionsResponse terms = ask(Uuid.ZERO);
        Uuid id = terms.clientInstanceId();
        assertThat(ask(id).errorCode()).isEqualTo(THROTTLING_QUOTA_EXCEEDED.code());
        assertThat(push(terms, 0, ONE)).isEqualTo(NONE);
        timeline.advance(INTERVAL_MS - 1);
        assertThat(push(terms, 0, ONE)).isEqualTo(THROTTLING_QUOTA_EXCEEDED);
        timeline.advance(1);
        assertThat(push(terms, 0, ONE)).isEqualTo(NONE);
        assertThat(push(id, terms.subscriptionId(), true, 0, ONE)).isEqualTo(NONE);
        timeline.advance(INTERVAL_MS);
        assertThat(push(terms, 0, ONE)).isEqualTo(INVALID_REQUEST);
        assertThat(push(Uuid.ZERO, 0, false, 0, ONE)).isEqualTo(INVALID_REQUEST);
    }

    @Test
    void aClientWithOutdatedTermsMayAskAgainAtOnce() {
        GetTelemetrySubscriptionsResponse terms = ask(Uuid.ZERO);
        assertThat(push(terms, 12, ONE)).isEqualTo(UNSUPPORTED_COMPRESSION_TYPE);
        assertThat(ask(terms.clientInstanceId())).isEqualTo(terms);
        telemetry.subscribe(Map.of("s", Map.of("metrics", "*,a")));

        assertThat(push(terms, 0, ONE)).isEqualTo(UNKNOWN_SUBSCRIPTION_ID);
        assertThat(ask(terms.clientInstanceId()).requestedMetrics()).containsExactly("*");
    }

    /** INVALID_RECORD silences a Java client until it restarts. */
    @Test
    void onlyDamagedBytesAreAnInvalidRecord() {
        assertThat(pushAsNewClient(new byte[MAX_BYTES + 1])).isEqualTo(TELEMETRY_TOO_LARGE);
        assertThat(push(ask(Uuid.ZERO), ZSTD, Zstd.compress(new byte[8 * MAX_BYTES + 1])))
                .isEqualTo(TELEMETRY_TOO_LARGE);
        assertThat(push(ask(Uuid.ZERO), ZSTD, Zstd.compress(field(9, new byte[7 * MAX_BYTES]))))
                .isEqualTo(NONE);
        assertThat(push(ask(Uuid.ZERO), ZSTD, new byte[0])).isEqualTo(NONE);
        assertThat(pushAsNewClient(data(field(2, field(1, "app.histogram".getBytes(UTF_8)), field(9)))))
                .isEqualTo(NONE);
        assertThat(telemetry.metrics().dropped()).isOne();

        assertThat(push(ask(Uuid.ZERO), ZSTD, ONE)).isEqualTo(INVALID_RECORD);
        for (int length = 1; length < ONE.length; length++) {
            assertThat(pushAsNewClient(Arrays.copyOf(ONE, length))).isEqualTo(INVALID_RECORD);
        }
        assertThat(kept()).isEmpty();
    }

    @Test
    void anyChangedByteIsDecodedOrRefused() {
        byte[] sound = data(gauge("app.one", 1, labels(2, "v")));
        GetTelemetrySubscriptionsResponse terms = ask(Uuid.ZERO);
        for (int at = 0; at < sound.length; at++) {
            for (int value : new int[] {0, 1, 0x7f, 0x80, 0xff}) {
                byte[] changed = sound.clone();
                changed[at] = (byte) value;
                assertThat(push(terms, 0, changed)).isIn(NONE, INVALID_RECORD);
                timeline.advance(INTERVAL_MS);
            }
        }
    }

    @Test
    void boundsTheSeriesOfAClientTheirLabelsAndTheirText() {
        assertThat(pushAsNewClient(data(
                        gauge("app.a", 1, label(7, "x.y", "v".repeat(300)), label(7, "empty", "")),
                        gauge("app.a", 2, label(7, "x-y", "v".repeat(301))),
                        gauge("app.b", 3, labels(Series.MAX_LABELS + 1, "v")),
                        gauge("app.c", 4),
                        gauge("app.d", 5),
                        gauge("app.e", 6))))
                .isEqualTo(NONE);

        assertThat(kept()).extracting(Series::value).containsExactly(2.0, 4.0, 5.0);
        assertThat(kept().get(0).labels()).isEqualTo(Map.of("x_y", "v".repeat(256)));
        assertThat(telemetry.metrics().dropped()).isEqualTo(2);
    }

    @Test
    void aClientWithoutRoomTriesAgainUntilAnotherHasExpired() {
        byte[] large = data(gauge("app.large", 1, labels(10, "v".repeat(256))));
        assertThat(pushAsNewClient(large)).isEqualTo(NONE);
        assertThat(pushAsNewClient(large)).as("memory").isEqualTo(THROTTLING_QUOTA_EXCEEDED);
        assertThat(pushAsNewClient(ONE)).isEqualTo(NONE);
        assertThat(pushAsNewClient(ONE)).as("clients").isEqualTo(THROTTLING_QUOTA_EXCEEDED);
        timeline.advance(60_000);
        assertThat(pushAsNewClient(large)).isEqualTo(NONE);
    }

    @Test
    void noPrincipalReplacesTheValuesOfAnother() {
        List<ErrorCode> errors = new ArrayList<>();
        for (String principal : List.of("User:a", "User:b")) {
            Client client = client("same", principal);
            Terms terms = telemetry.termsOf(client);
            PushTelemetryRequest push = new PushTelemetryRequest(client.id(), terms.id(), false, (byte) 0, ONE);
            telemetry.loop().execute(() -> telemetry.push(client, terms, push, errors::add));
            timeline.advance(INTERVAL_MS);
        }

        assertThat(errors).containsExactly(NONE, THROTTLING_QUOTA_EXCEEDED);
        assertThat(telemetry.metrics().latest())
                .extracting(push -> push.client().principal())
                .containsExactly("User:a");
    }
}
