package io.moldau.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.broker.maintenance.scan.Scans;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ScanRequest;
import io.moldau.protocol.message.ScanResponse;
import io.moldau.protocol.message.ScanResponse.ScanResult;
import io.moldau.protocol.record.ScanOption;
import io.moldau.report.FakeAdmin;
import io.moldau.report.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SearchesTest {

    private final FakeAdmin admin = new FakeAdmin().topic("orders", 1);
    private long nowMs = 10_000_000;
    private final Searches searches = new Searches(() -> Instant.ofEpochMilli(nowMs));

    SearchesTest() {
        admin.logs.log("orders", 0, 6, 1, 1, 1, 1);
    }

    private String ask(String visitor, String method, String target, String body) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        searches.get(Query.parse("/api/v1" + target).with(method, body).from(new FakeVisitor(visitor, admin)))
                .body()
                .writeTo(out);
        return out.toString(StandardCharsets.UTF_8);
    }

    private String get(String search) throws IOException {
        return ask("alice", "GET", search, "");
    }

    /** Returns the address of the search. */
    private String start(String arguments) throws IOException {
        Object reply = Json.read(ask("alice", "POST", "/topics/orders/search", arguments.replace('\'', '"')));
        return "/searches/" + ((Map<?, ?>) Objects.requireNonNull(reply)).get("job");
    }

    private String start(long reached) throws IOException {
        reach(reached);
        return start("{'pattern': 'x'}");
    }

    private void reach(long offset) {
        admin.jobs.responses.add(ScanResponse.builder()
                .complete(offset == 10)
                .results(List.of(new ScanResult(0, offset, 10, 0, 100, 0, new byte[0])))
                .build());
    }

    @Test
    void eachRequestCarriesTheSearchOnAlsoAfterTheBrokerHasEndedItsScan() throws IOException {
        String search = start(7);
        reach(9);
        assertThat(get(search)).contains("\"state\":\"running\",\"percent_done\":75,\"scanned_bytes\":200");

        admin.jobs.responses.add(Scans.failure(new ApiException(ErrorCode.FETCH_SESSION_ID_NOT_FOUND)));
        reach(10);
        assertThat(get(search)).contains("\"state\":\"done\",\"percent_done\":100");
        assertThat(admin.jobs.requests.get(4).partitions().get(0).startOffset()).isEqualTo(9);
    }

    @Test
    void aSearchThatStopsInItsFirstResultCountsItsBytes() throws IOException {
        byte[] oneMatch = HexFormat.of().parseHex("0000000000000006" + "0e00000001027800");
        admin.jobs.responses.add(ScanResponse.builder()
                .results(List.of(new ScanResult(0, 7, 10, 0, 100, 1, oneMatch)))
                .build());

        assertThat(get(start("{'pattern': 'x', 'limit': 1}"))).contains("\"state\":\"limit\"", "\"scanned_bytes\":100");
    }

    @Test
    void whatASearchHasFoundOutlivesTheBrokerThatRanIt() throws IOException {
        admin.brokers.add(new BrokerDescription(2, "there", 9092, null));
        String search = start(10);

        admin.jobs.down.add(admin.brokers.get(0).id());
        assertThat(get(search)).contains("\"state\":\"done\"");

        // Without a broker nobody checks the ACLs.
        admin.brokers.forEach(broker -> admin.jobs.down.add(broker.id()));
        assertThatThrownBy(() -> get(search)).isInstanceOf(ApiException.class);
    }

    @Test
    void theArgumentsReachTheBroker() throws IOException {
        reach(10);
        start("{'pattern': 'a.b', 'fixed': true, 'invert': false, 'in': ['key'], 'since': '1h', 'until': null}");

        ScanRequest sent = admin.jobs.requests.get(0);
        assertThat(sent.pattern()).isEqualTo("a.b");
        assertThat(sent.options()).isEqualTo(ScanOption.encode(Set.of(ScanOption.FIXED_STRING, ScanOption.IN_KEY)));
        assertThat(List.of(sent.sinceMs(), sent.untilMs())).containsExactly(nowMs - 3_600_000, -1L);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {                                              | not JSON
            {'pattern': 'x', 'pattern': 'y'}               | not JSON
            {'pattern': 'x'} {'limit': 1}                  | not JSON
            []                                             | a JSON object
            {}                                             | pattern must be
            {'pattern': 7}                                 | pattern must be text
            {'pattern': 'x', 'ignorecase': true}           | no argument ignorecase
            {'pattern': 'x', 'fixed': 'yes'}               | fixed must be true or false
            {'pattern': 'x', 'in': ['body']}               | in must be
            {'pattern': 'x', 'limit': 1001}                | from 1 to 1000
            {'pattern': 'x', 'partitions': [null]}         | partitions must be
            {'pattern': 'x', 'partitions': [1]}            | has no partition 1
            {'pattern': 'x', 'since': 'soon'}              | 'soon' is neither
            {'pattern': 'x', 'since': '1h', 'until': '2h'} | since is later
            """)
    void aWrongArgumentIsNamed(String arguments, String message) {
        assertThatThrownBy(() -> start(arguments)).hasMessageContaining(message);
    }

    @Test
    void aPatternThatNoRequestCanHoldIsRefusedWithItsLimit() {
        assertThatThrownBy(() -> start("{'pattern': '" + "x".repeat(40_000) + "'}"))
                .hasMessage("pattern must be at most 1000 characters long");
    }

    @Test
    void aSearchBelongsToItsVisitorWhoMayEndIt() throws IOException {
        String search = start(7);
        for (String method : List.of("GET", "DELETE")) {
            assertThatThrownBy(() -> ask("bob", method, search, "")).hasMessageContaining("there is no search");
        }

        ask("alice", "DELETE", search, "");

        assertThat(admin.jobs.requests).extracting(ScanRequest::stop).containsExactly(false, false, true);
        assertThatThrownBy(() -> get(search)).hasMessageContaining("there is no search");
    }

    @Test
    void endedAndForgottenSearchesMakeRoomButRunningOnesDoNot() throws IOException {
        String ended = start(10);
        for (int i = 0; i < Searches.MAX_SEARCHES; i++) {
            start(7);
        }
        assertThatThrownBy(() -> get(ended)).hasMessageContaining("there is no search");
        assertThatThrownBy(() -> start("{'pattern': 'x'}")).hasMessageContaining("8 searches are running");

        nowMs += Searches.KEPT.toMillis() + 1;

        assertThat(get(start(10))).contains("\"done\"");
    }
}
