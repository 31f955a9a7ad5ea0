package io.moldau.broker.security.credentials;

import io.moldau.config.TokenConfig;
import io.moldau.controller.membership.ChangeNotifications;
import io.moldau.controller.membership.Feed;
import io.moldau.controller.store.BulkRead;
import io.moldau.controller.store.MalformedNodeException;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreLayout;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.controller.store.TokenNode;
import io.moldau.protocol.security.DelegationToken;
import io.moldau.protocol.security.ScramMechanism;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Watches the delegation tokens in the store, on the store's loop. Any thread may read them, expired ones included. */
public final class TokenFeed implements Feed {
    private static final Logger LOG = LoggerFactory.getLogger(TokenFeed.class);

    private final MetadataStore store;
    private final byte[] secretKey;
    private final ChangeNotifications notifications;
    /** By a hash of the HMAC, so that the duration of a lookup reveals nothing about any HMAC. On the loop only. */
    private final Map<String, String> ids = new HashMap<>();

    private volatile HashPMap<String, DelegationToken> tokens = HashTreePMap.empty();

    /** A feed that is empty until it starts. Do not start it if delegation tokens are disabled. */
    public TokenFeed(MetadataStore store, TokenConfig config) {
        this.store = store;
        this.secretKey = config.secretKey().getBytes(StandardCharsets.UTF_8);
        this.notifications = new ChangeNotifications(
                store,
                StorePaths.TOKEN_CHANGES,
                this::readAll,
                (data, done) -> read(Set.of(TokenNode.notifiedId(data)), done));
    }

    /** The tokens by their ids; immutable. */
    public Map<String, DelegationToken> tokens() {
        return tokens;
    }

    /** The secret of a token: HMAC-SHA-512 of its id. */
    public byte[] hmac(String id) {
        return ScramMechanism.SCRAM_SHA_512.hmac(secretKey, id);
    }

    @Nullable
    String idOf(byte[] hmac) {
        return ids.get(hash(hmac));
    }

    private static String hash(byte[] hmac) {
        return HexFormat.of().formatHex(ScramMechanism.SCRAM_SHA_256.hash(hmac));
    }

    /** @param token as the store has it now; null if it is deleted */
    void onStored(String id, @Nullable DelegationToken token) {
        if (token == null) {
            ids.remove(hash(hmac(id)));
            tokens = tokens.minus(id);
        } else {
            ids.put(hash(hmac(id)), id);
            tokens = tokens.plus(id, token);
        }
    }

    @Override
    public void start(Consumer<Outcome<Boolean>> done) {
        StoreLayout.create(
                store, List.of(StorePaths.TOKEN_ROOT, StorePaths.TOKENS, StorePaths.TOKEN_CHANGES), created -> {
                    if (created.isDone()) {
                        notifications.start(done);
                    } else {
                        done.accept(created);
                    }
                });
    }

    @Override
    public void resume() {
        notifications.resume();
    }

    private void readAll(Consumer<Outcome<Boolean>> done) {
        store.children(StorePaths.TOKENS, listed -> {
            if (listed.isDone()) {
                Set<String> all = new TreeSet<>(tokens.keySet());
                all.addAll(listed.value());
                read(all, done);
            } else {
                done.accept(listed.refusal());
            }
        });
    }

    private void read(Set<String> wanted, Consumer<Outcome<Boolean>> done) {
        BulkRead.nodes(
                store,
                wanted.stream().map(StorePaths::token).toList(),
                read -> done.accept(read.map(nodes -> {
                    wanted.forEach(id -> onRead(id, nodes.get(StorePaths.token(id))));
                    return true;
                })));
    }

    /** Applies the node of a token, null if it has none. */
    void onRead(String id, @Nullable StoredNode node) {
        try {
            onStored(id, node == null ? null : TokenNode.decode(id, node.data()));
        } catch (MalformedNodeException e) {
            LOG.error("a delegation token admits no client: {}", e.getMessage());
            onStored(id, null);
        }
    }
}
