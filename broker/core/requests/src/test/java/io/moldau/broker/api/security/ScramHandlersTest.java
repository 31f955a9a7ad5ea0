package io.moldau.broker.api.security;

import static io.moldau.protocol.security.ScramMechanism.SCRAM_SHA_256;
import static io.moldau.protocol.security.ScramMechanism.SCRAM_SHA_512;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.ServedHandlers;
import io.moldau.broker.metadata.StoredConfigs;
import io.moldau.broker.security.credentials.StoredCredentials;
import io.moldau.broker.security.credentials.TokenFeed;
import io.moldau.config.TokenConfig;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.store.ConfigNode;
import io.moldau.controller.store.StoreFixture;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.users.ScramUsers;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.AlterUserScramCredentialsRequest;
import io.moldau.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialDeletion;
import io.moldau.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialUpsertion;
import io.moldau.protocol.message.AlterUserScramCredentialsResponse;
import io.moldau.protocol.message.DescribeUserScramCredentialsRequest;
import io.moldau.protocol.message.DescribeUserScramCredentialsRequest.UserName;
import io.moldau.protocol.message.DescribeUserScramCredentialsResponse;
import io.moldau.protocol.message.DescribeUserScramCredentialsResponse.CredentialInfo;
import io.moldau.protocol.message.DescribeUserScramCredentialsResponse.DescribeUserScramCredentialsResult;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ScramHandlersTest extends StoreFixture {
    private static final byte[] BYTES = {1, 2, 3};
    private static final String STORED = "salt=c2FsdA==,stored_key=a2V5,server_key=a2V5,iterations=";

    private final StoredConfigs configs = new StoredConfigs(loop);
    private final StoredCredentials known =
            new StoredCredentials(configs, new TokenFeed(store, new TokenConfig("", 1, 1, 1)), scheduler.clock());
    private final ScramUsers users = new ScramUsers(store, loop, configs);
    private final ServedHandlers served = new ServedHandlers(
            scheduler, new AlterUserScramCredentialsHandler(users), new DescribeUserScramCredentialsHandler(users));

    @BeforeEach
    void storeUsers() {
        put("al%40ice", Map.of("SCRAM-SHA-512", STORED + 8192, "producer_byte_rate", "1000"));
        put("bob", Map.of("SCRAM-SHA-256", STORED + 4096));
        put("<default>", Map.of("SCRAM-SHA-256", STORED + 4096));
        put("damaged", Map.of("SCRAM-SHA-256", "salt=!,iterations=4096"));
    }

    private void put(String node, Map<String, String> settings) {
        write(store, StoreOp.create("/config/users/" + node, ConfigNode.encode(settings)));
        loop.call(() -> configs.onConfig(new ConfigEntity(ConfigEntity.Kind.USERS, node), Optional.of(settings)));
    }

    private static ScramCredentialUpsertion set(String user, int mechanism, int iterations) {
        return new ScramCredentialUpsertion(user, (byte) mechanism, iterations, BYTES, BYTES);
    }

    private static List<ScramCredentialDeletion> delete(String user, int mechanism) {
        return List.of(new ScramCredentialDeletion(user, (byte) mechanism));
    }

    private List<ErrorCode> alter(List<ScramCredentialDeletion> deletions, ScramCredentialUpsertion... upsertions) {
        return served
                .ask(
                        new AlterUserScramCredentialsRequest(deletions, List.of(upsertions)),
                        AlterUserScramCredentialsResponse.class)
                .response()
                .results()
                .stream()
                .map(result -> ErrorCode.of(result.errorCode()))
                .toList();
    }

    private List<DescribeUserScramCredentialsResult> credentials(@Nullable List<UserName> users) {
        return served.ask(new DescribeUserScramCredentialsRequest(users), DescribeUserScramCredentialsResponse.class)
                .response()
                .results();
    }

    @Test
    void listsTheUsersWithCredentials() {
        DescribeUserScramCredentialsResult alice = new DescribeUserScramCredentialsResult(
                "al@ice", (short) 0, null, List.of(new CredentialInfo((byte) 2, 8192)));

        assertThat(credentials(null)).hasSize(2).contains(alice);
        assertThat(credentials(List.of(new UserName("al@ice")))).containsExactly(alice);
        assertThat(credentials(List.of(new UserName("carol"), new UserName("bob"), new UserName("bob"))))
                .extracting(DescribeUserScramCredentialsResult::errorCode)
                .containsExactly(ErrorCode.RESOURCE_NOT_FOUND.code(), ErrorCode.DUPLICATE_RESOURCE.code());
    }

    @Test
    void aChangeIsInForceWithItsResponseAndKeepsTheQuotas() {
        assertThat(alter(delete("al@ice", 2), set("al@ice", 1, 16_384))).containsExactly(ErrorCode.NONE);
        assertThat(known.ofUser(SCRAM_SHA_512, "al@ice")).isNull();
        assertThat(known.ofUser(SCRAM_SHA_256, "al@ice"))
                .usingRecursiveComparison()
                .isEqualTo(SCRAM_SHA_256.credential(BYTES, BYTES, 16_384));
        assertThat(configs.of(ConfigEntity.user("al@ice"))).containsEntry("producer_byte_rate", "1000");
    }

    @Test
    void onlyTheExactNameHasACredential() {
        assertThat(known.ofUser(SCRAM_SHA_512, "al%40ice")).isNull();
        assertThat(known.ofUser(SCRAM_SHA_256, "<default>")).isNull();
        assertThat(known.ofUser(SCRAM_SHA_256, "damaged")).isNull();
    }

    @Test
    void refusesUnacceptableCredentials() {
        assertThat(alter(
                        List.of(),
                        set("", 1, 4096),
                        set("..", 1, 4096),
                        set("x".repeat(1025), 1, 4096),
                        set("few", 1, 4095),
                        set("many", 1, 16_385),
                        new ScramCredentialUpsertion("salt", (byte) 1, 4096, new byte[1025], BYTES),
                        new ScramCredentialUpsertion("empty", (byte) 1, 4096, BYTES, new byte[0])))
                .hasSize(7)
                .containsOnly(ErrorCode.UNACCEPTABLE_CREDENTIAL);
        assertThat(credentials(null)).hasSize(2);
    }

    @Test
    void anErrorFailsAllChangesOfItsUserAndNoOthers() {
        assertThat(alter(
                        delete("a", 2),
                        set("a", 1, 4096),
                        set("b", 1, 4096),
                        set("b", 1, 5000),
                        set("c", 1, 4096),
                        set("c", 3, 4096),
                        set("d", 1, 4096)))
                .containsExactly(
                        ErrorCode.RESOURCE_NOT_FOUND,
                        ErrorCode.DUPLICATE_RESOURCE,
                        ErrorCode.UNSUPPORTED_SASL_MECHANISM,
                        ErrorCode.NONE);
        assertThat(credentials(null))
                .extracting(DescribeUserScramCredentialsResult::user)
                .containsExactly("al@ice", "bob", "d");
    }
}
