package io.moldau.broker.security.credentials;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.metadata.StoredConfigs;
import io.moldau.broker.security.credentials.TokenWriter.Result;
import io.moldau.config.TokenConfig;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreFixture;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.TokenNode;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.security.DelegationToken;
import io.moldau.protocol.security.Principal;
import io.moldau.protocol.security.ScramCredentials;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Delegation tokens on two brokers. */
class TokensTest extends StoreFixture {
    private static final TokenConfig CONFIG = new TokenConfig("secret", 10_000, 1_000, 2_000);
    private static final Principal ALICE = Principal.user("al ice");
    private static final Principal BOB = Principal.user("bob");
    private static final Principal ADMIN = Principal.user("admin");

    private final TokenFeed feed = new TokenFeed(store, CONFIG);
    private final TokenFeed otherFeed = new TokenFeed(other, CONFIG);
    private final TokenWriter writer = new TokenWriter(CONFIG, feed, store, loop, scheduler.clock(), new Random(1));
    private final TokenWriter otherWriter =
            new TokenWriter(CONFIG, otherFeed, other, loop, scheduler.clock(), new Random(2));
    private final StoredCredentials otherKnows =
            new StoredCredentials(new StoredConfigs(loop), otherFeed, scheduler.clock());
    private final long startMs = scheduler.clock().wallMs();

    @BeforeEach
    void start() {
        ask(feed::start);
        ask(otherFeed::start);
    }

    private Result result(Consumer<Consumer<Result>> call) {
        return this.<Result>ask(done -> call.accept(result -> done.accept(Outcome.done(result))))
                .value();
    }

    private String create() {
        return requireNonNull(result(done -> writer.create(ALICE, ADMIN, List.of(BOB), -1, done))
                        .token())
                .id();
    }

    private Result renew(Principal client, String id, long periodMs) {
        return result(done -> writer.renew(client, feed.hmac(id), periodMs, done));
    }

    @Test
    void aTokenAdmitsClientsUntilItExpiresAndIsDeletedLater() {
        writer.scheduleDeletions();
        otherWriter.scheduleDeletions();
        String id = create();
        String renewed = create();
        renew(BOB, renewed, 3_000);
        scheduler.advance(1_000);
        assertThat(otherKnows.ofToken(id))
                .isEqualTo(new ScramCredentials.Token(
                        ALICE, Base64.getEncoder().encodeToString(feed.hmac(id)), startMs + 1_000));
        scheduler.advance(1);
        assertThat(otherKnows.ofToken(id)).isNull();
        assertThat(renew(ALICE, id, -1).error()).isEqualTo(ErrorCode.DELEGATION_TOKEN_EXPIRED);
        scheduler.advance(1_000);
        assertThat(otherFeed.tokens()).containsOnlyKeys(renewed);
        scheduler.advance(2_000);
        assertThat(tree.paths()).noneMatch(path -> path.startsWith(StorePaths.token("")));
    }

    @Test
    void theOwnerAndRenewersRenewUpToTheLifetime() {
        String id = create();
        scheduler.advance(500);
        assertThat(renew(ALICE, id, -1).expiryMs()).isEqualTo(startMs + 1_500);
        assertThat(renew(BOB, id, Long.MAX_VALUE).expiryMs()).isEqualTo(startMs + 10_000);
        assertThat(renew(ADMIN, id, 1).error()).isEqualTo(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH);
        assertThat(renew(ALICE, "other", 1).error()).isEqualTo(ErrorCode.DELEGATION_TOKEN_NOT_FOUND);
    }

    @Test
    void aDeletionWinsOverARenewalAtTheSameTime() {
        byte[] first = feed.hmac(create());
        byte[] second = feed.hmac(create());
        loop.call(() -> {
            writer.expire(ALICE, first, -1, result -> {});
            otherWriter.renew(BOB, first, 5_000, result -> {});
            otherWriter.renew(BOB, second, 5_000, result -> {});
            writer.expire(ALICE, second, -1, result -> {});
        });
        scheduler.runReady();
        assertThat(feed.tokens()).isEmpty();
        assertThat(otherFeed.tokens()).isEmpty();
    }

    @Test
    void aNewSessionForgetsTokensThatWereDeletedMeanwhile() {
        String id = create();
        write(store, new StoreOp.Delete(StorePaths.token(id), StoreOp.ANY_VERSION));
        ask(otherFeed::start);
        assertThat(otherKnows.ofToken(id)).isNull();
    }

    @Test
    void readsEachOfKafkasVersionsAndNoOther() {
        for (int version = 1; version <= 4; version++) {
            String json = """
    {"version":%1$d,"tokenId":"v%1$d","owner":"User%%3Aal%%20ice","tokenRequester":"User%%3Aadmin",
     "renewers":["User%%3Abob"],"issueTimestamp":1,"expiryTimestamp":2,"maxTimestamp":3}
    """.formatted(version);
            write(store, StoreOp.create(StorePaths.token("v" + version), json.getBytes(StandardCharsets.UTF_8)));
            write(store, TokenNode.notification("v" + version));
        }
        write(store, TokenNode.notification("../.."));
        assertThat(feed.tokens().values())
                .containsExactlyInAnyOrder(
                        new DelegationToken("v1", ALICE, ALICE, List.of(BOB), 1, 2, 3),
                        new DelegationToken("v2", ALICE, ALICE, List.of(BOB), 1, 2, 3),
                        new DelegationToken("v3", ALICE, ADMIN, List.of(BOB), 1, 2, 3));
    }

    /** Kafka before 3.3 reads only version 1, which has no requester. */
    @Test
    void onlyATokenForAnotherOwnerNeedsVersion3() {
        DelegationToken own = new DelegationToken("a", ALICE, ALICE, List.of(BOB), 1, 2, 3);
        DelegationToken ordered = new DelegationToken("a", ALICE, ADMIN, List.of(BOB), 1, 2, 3);

        assertThat(TokenNode.version(TokenNode.encode(own))).isEqualTo(1);
        assertThat(TokenNode.version(TokenNode.encode(ordered))).isEqualTo(3);
        for (DelegationToken token : List.of(own, ordered)) {
            assertThat(TokenNode.decode("a", TokenNode.encode(token))).isEqualTo(token);
        }
    }

    @Test
    void sizeAndNumberAreBounded() {
        DelegationToken ofAlice = new DelegationToken("a", ALICE, ALICE, List.of(), 1, 2, 3);
        DelegationToken ofBob = new DelegationToken("b", BOB, BOB, List.of(), 1, 2, 3);
        List<DelegationToken> many = Collections.nCopies(TokenLimits.MAX_TOKENS_PER_REQUESTER, ofAlice);
        assertThat(TokenLimits.fits(ofAlice, many)).isFalse();
        assertThat(TokenLimits.fits(ofBob, many)).isTrue();
        assertThat(TokenLimits.fits(ofBob, Collections.nCopies(TokenLimits.MAX_TOKENS, ofAlice)))
                .isFalse();
        assertThat(result(done -> writer.create(ALICE, ALICE, Collections.nCopies(200, BOB), -1, done))
                        .error())
                .isEqualTo(ErrorCode.POLICY_VIOLATION);
    }

    @Test
    void theChangesOfEachPrincipalAreBounded() {
        TokenLimits limits = new TokenLimits();
        assertThat(IntStream.range(0, 2 * TokenLimits.MAX_CHANGES).filter(i -> limits.tryChange(ALICE, i)))
                .hasSize(TokenLimits.MAX_CHANGES);
        assertThat(limits.tryChange(BOB, 0)).isTrue();
        assertThat(limits.tryChange(ALICE, TokenLimits.WINDOW_MS)).isTrue();
    }
}
