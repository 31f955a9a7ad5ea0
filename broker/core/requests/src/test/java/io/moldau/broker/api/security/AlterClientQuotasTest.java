package io.moldau.broker.api.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.OneBroker;
import io.moldau.broker.api.ServedHandlers;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.AlterClientQuotasRequest;
import io.moldau.protocol.message.AlterClientQuotasRequest.EntityData;
import io.moldau.protocol.message.AlterClientQuotasRequest.EntryData;
import io.moldau.protocol.message.AlterClientQuotasRequest.OpData;
import io.moldau.protocol.message.AlterClientQuotasResponse;
import io.moldau.protocol.message.DescribeClientQuotasRequest;
import io.moldau.protocol.message.DescribeClientQuotasResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AlterClientQuotasTest {

    private static final ConfigEntity ALICE = ConfigEntity.user("alice");

    private final OneBroker broker = new OneBroker();
    private final ServedHandlers served = new ServedHandlers(
            broker.scheduler,
            new AlterClientQuotasHandler(broker.changes),
            new DescribeClientQuotasHandler(broker.store, broker.loop));

    /** @param entity such as {@code user=alice client-id}; a type without a name is its default */
    private static EntryData entry(String entity, OpData... ops) {
        return new EntryData(
                Stream.of(entity.split(" ", -1))
                        .map(part -> part.split("=", 2))
                        .map(part -> new EntityData(part[0], part.length == 1 ? null : part[1]))
                        .toList(),
                List.of(ops));
    }

    private List<ErrorCode> alter(boolean validateOnly, EntryData... entries) {
        return served
                .ask(new AlterClientQuotasRequest(List.of(entries), validateOnly), AlterClientQuotasResponse.class)
                .response()
                .entries()
                .stream()
                .map(result -> ErrorCode.of(result.errorCode()))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "user=a/b client-id,producer_byte_rate,1e7,USERS,a%2Fb/clients/<default>,10000000",
        "client-id=<default>,request_percentage,50,CLIENTS,%3Cdefault%3E,50.0",
        "ip=::1,connection_creation_rate,0,IPS,::1,0"
    })
    void storesQuotasAsKafkaReadsThem(
            String entity, String key, double limit, ConfigEntity.Kind kind, String node, String text) {
        EntryData entry = entry(entity, new OpData(key, limit, false));
        assertThat(alter(true, entry)).containsExactly(ErrorCode.NONE);
        assertThat(broker.stored.of(new ConfigEntity(kind, node))).isEmpty();
        assertThat(alter(false, entry)).containsExactly(ErrorCode.NONE);
        assertThat(broker.stored.of(new ConfigEntity(kind, node))).isEqualTo(Map.of(key, text));
    }

    @Test
    void neverChangesCredentials() {
        Map<String, String> credentials = Map.of("SCRAM-SHA-256", "salt=");
        broker.loop.call(() -> broker.changes.write(ALICE, before -> credentials, error -> {}));
        broker.scheduler.runReady();
        alter(false, entry("user=alice", new OpData("producer_byte_rate", 1, false)));
        assertThat(broker.stored.of(ALICE)).containsAllEntriesOf(credentials).hasSize(2);
        alter(
                false,
                entry("user=alice", new OpData("producer_byte_rate", 0, true), new OpData("SCRAM-SHA-256", 0, true)));
        assertThat(broker.stored.of(ALICE)).isEqualTo(credentials);
    }

    @Test
    void responsesNameTheClientIdBeforeTheUser() {
        EntryData entry = entry("user=alice client-id=app", new OpData("producer_byte_rate", 1, false));

        var altered = served.ask(new AlterClientQuotasRequest(List.of(entry), false), AlterClientQuotasResponse.class)
                .response();
        var described = served.ask(
                        new DescribeClientQuotasRequest(List.of(), false), DescribeClientQuotasResponse.class)
                .response();

        assertThat(altered.toString()).containsSubsequence("client-id", "user");
        assertThat(described.toString()).containsSubsequence("client-id", "user");
    }

    @ParameterizedTest
    @CsvSource({
        "planet=x,producer_byte_rate,1",
        "user=,producer_byte_rate,1",
        "user=..,producer_byte_rate,1",
        "user=a user=b,producer_byte_rate,1",
        "user ip,producer_byte_rate,1",
        "user,producer_byte_rate,1.5",
        "user,producer_byte_rate,0",
        "user,request_percentage,NaN",
        "user,connection_creation_rate,1",
        "user=a,SCRAM-SHA-256,1",
        "ip,connection_creation_rate,3e9",
        "ip,connection_creation_rate,-1",
        "ip=beef,connection_creation_rate,1"
    })
    void refusesAnInvalidEntryAlone(String entity, String key, double limit) {
        assertThat(alter(
                        false,
                        entry(entity, new OpData(key, limit, false)),
                        entry("user=alice", new OpData("request_percentage", 1, false))))
                .containsExactly(ErrorCode.INVALID_REQUEST, ErrorCode.NONE);
    }
}
