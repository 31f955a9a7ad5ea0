package io.moldau.admin;

import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.MigrationNode;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreLayout;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.zookeeper.ZkAddress;
import io.moldau.controller.store.zookeeper.ZkEnsemble;
import io.moldau.controller.store.zookeeper.ZkMetadataStore;
import io.moldau.controller.users.ScramUsers;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.AlterUserScramCredentialsRequest;
import io.moldau.protocol.message.AlterUserScramCredentialsResponse.AlterUserScramCredentialsResult;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.runtime.system.NettyLoopGroup;
import io.moldau.protocol.security.ScramMechanism;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@link UserAdmin} directly in ZooKeeper, without a broker: the first user has to exist before any client can
 * authenticate. Unlike the rest of this package, it needs {@code io.moldau:moldau-controller} on the class path.
 */
public final class ZooKeeperUsers implements UserAdmin, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperUsers.class);
    private static final int TIMEOUT_MS = 30_000;

    private final ZkAddress address;
    private final NettyLoopGroup loops =
            new NettyLoopGroup("moldau-zookeeper", 1, (where, cause) -> LOG.error("defect on {}", where, cause));
    private final Loop loop = loops.loops().get(0);
    private final MetadataStore store;
    private final ScramUsers users;
    private final CompletableFuture<Boolean> connected = new CompletableFuture<>();

    /** Connects in the background. */
    public ZooKeeperUsers(ZkEnsemble ensemble) {
        this.address = ensemble.address();
        this.store = new ZkMetadataStore(loop, ensemble, TIMEOUT_MS, TIMEOUT_MS);
        this.users = new ScramUsers(store, loop, (entity, settings) -> {});
        loop.schedule(TIMEOUT_MS, () -> connected.completeExceptionally(failure("no answer in " + TIMEOUT_MS + " ms")));
        loop.execute(() -> store.start(event -> checkStore()));
    }

    private void checkStore() {
        store.read(StorePaths.MIGRATION, read -> {
            Outcome<Optional<String>> problem = read.map(found ->
                    found.flatMap(node -> MigrationNode.decode(node.data()).problem()));
            if (problem instanceof Outcome.Refused<?> refused) {
                connected.completeExceptionally(failure(refused.detail()));
            } else {
                problem.value()
                        .ifPresentOrElse(
                                reason -> connected.completeExceptionally(failure(reason)),
                                () -> connected.complete(true));
            }
        });
    }

    /** Gives a user one password for every mechanism, and returns when an embedded ZooKeeper has stored it. */
    public static void create(ZkAddress address, String user, String password) {
        List<Password> passwords = Arrays.stream(ScramMechanism.values())
                .map(mechanism -> new Password(mechanism, password, ScramMechanism.MIN_ITERATIONS))
                .toList();
        try (ZooKeeperUsers users = new ZooKeeperUsers(ZkEnsemble.embedded(address))) {
            users.alter(user, passwords, Set.of()).join();
        }
    }

    @Override
    public CompletableFuture<SortedMap<String, Map<ScramMechanism, Integer>>> describe() {
        return ask(users::describe);
    }

    @Override
    public CompletableFuture<Void> alter(String user, List<Password> set, Set<ScramMechanism> deleted) {
        AlterUserScramCredentialsRequest request = ClusterUsers.request(user, set, deleted);
        return this.<Boolean>ask(done -> StoreLayout.create(store, done)).thenCompose(created -> {
            CompletableFuture<List<AlterUserScramCredentialsResult>> results = new CompletableFuture<>();
            users.alter(request, results::complete);
            return results.thenAccept(ClusterUsers::check);
        });
    }

    private <T> CompletableFuture<T> ask(Consumer<Consumer<Outcome<T>>> request) {
        return connected.thenComposeAsync(
                ready -> {
                    CompletableFuture<T> result = new CompletableFuture<>();
                    request.accept(outcome -> {
                        if (outcome instanceof Outcome.Refused<T> refused) {
                            result.completeExceptionally(failure(refused.detail()));
                        } else {
                            result.complete(outcome.value());
                        }
                    });
                    return result;
                },
                loop);
    }

    private ApiException failure(String reason) {
        return new ApiException(ErrorCode.UNKNOWN_SERVER_ERROR, "ZooKeeper at " + address + ": " + reason);
    }

    @Override
    public void close() {
        store.close();
        loops.close();
    }
}
