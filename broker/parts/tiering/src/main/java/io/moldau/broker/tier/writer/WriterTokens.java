package io.moldau.broker.tier.writer;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.moldau.broker.tier.SoleWriter;
import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.broker.tier.bucket.BucketJson;
import io.moldau.broker.tier.bucket.BucketUse;
import io.moldau.broker.tier.bucket.DamagedObjectException;
import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.broker.tier.bucket.Site;
import io.moldau.broker.tier.bucket.WriterFile;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.OpResult;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.RemoteWriterNode;
import io.moldau.controller.store.RulesNode;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StoredNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The requests by which a broker compares and renews its cluster's token. A token goes into the metadata store first and
 * then into the bucket, so a token in the bucket that the store lacks is another writer's. On the controller loop; one
 * call at a time.
 */
public final class WriterTokens {
    /** The brokers of a cluster may renew at once; one of them succeeds in each round. */
    private static final int ATTEMPTS = 20;

    private static final RemoteWriterNode NO_TOKENS = new RemoteWriterNode(SoleWriter.FIRST_ERA, 0, List.of());

    /**
     * What the bucket has.
     *
     * @param file null if it is missing or damaged
     * @param version that a conditional write names
     */
    record Look(@Nullable WriterFile file, String version) {
        boolean isContested() {
            return file != null && !file.rival().isEmpty();
        }
    }

    private final Bucket bucket;
    private final MetadataStore store;
    private final String key;
    private final Supplier<String> broker;
    private final Standing standing;
    private final RandomGenerator random;

    /** The last token that was found to be this cluster's; seeing it again needs no metadata store. */
    private String ownToken = "";

    /**
     * @param broker describes this broker to the operator of another cluster
     * @param site null while the broker is not registered
     */
    public WriterTokens(
            Bucket bucket,
            MetadataStore store,
            String clusterId,
            Supplier<String> broker,
            Supplier<@Nullable Site> site,
            RandomGenerator random) {
        this.bucket = bucket;
        this.store = store;
        this.key = WriterFile.keyOf(clusterId);
        this.broker = broker;
        this.standing = new Standing(site);
        this.random = random;
    }

    Recognition recognition() {
        return new Recognition(bucket, new BucketUse(store, bucket.loop()));
    }

    Standing standing() {
        return standing;
    }

    Bucket bucket() {
        return bucket;
    }

    /** Reads the token, and contests it if it is another writer's. */
    CompletableFuture<Look> look() {
        return read().thenCompose(look -> {
            WriterFile file = look.file();
            if (file == null || look.isContested() || file.token().equals(ownToken)) {
                return completedFuture(look);
            }
            return isOwn(file, ATTEMPTS).thenCompose(own -> {
                if (own) {
                    ownToken = file.token();
                    return completedFuture(look);
                }
                WriterFile contested = file.contestedBy(broker.get());
                // Whether or not the other writer can be warned now, this one stops.
                return put(contested, look).handle((version, error) -> new Look(contested, look.version()));
            });
        });
    }

    private CompletableFuture<Look> read() {
        return bucket.call(objects -> objects.get(key)).thenApply(found -> {
            try {
                return found == null
                        ? new Look(null, ObjectStore.ABSENT)
                        : new Look(
                                BucketJson.read(key, found.bytes(), WriterFile.class, WriterFile.VERSION),
                                found.version());
            } catch (UncheckedIOException e) {
                if (found != null && e.getCause() instanceof DamagedObjectException) {
                    return new Look(null, found.version());
                }
                throw e;
            }
        });
    }

    /** A store without the node has been recovered from disks. It takes the token, which a living writer contests. */
    private CompletableFuture<Boolean> isOwn(WriterFile file, int attempts) {
        return readNode().thenCompose(node -> {
            if (node.isPresent() && RemoteWriterNode.decode(node.get().data()).accepts(file.sequence(), file.token())) {
                return completedFuture(true);
            }
            // Only a write shows that the read was current.
            byte[] data = node.map(StoredNode::data)
                    .orElseGet(() -> new RemoteWriterNode(file.era(), file.sequence(), List.of(file.token())).encode());
            return writeNode(node, data, attempts)
                    .thenCompose(written -> written ? completedFuture(node.isEmpty()) : isOwn(file, attempts - 1));
        });
    }

    /**
     * Gives the bucket a token that no earlier copy of the cluster has, unless the old one is contested meanwhile.
     *
     * @param look not contested
     * @return what the bucket has then
     */
    CompletableFuture<Look> renew(Look look) {
        WriterFile file = look.file();
        return offer(
                        node -> file == null || file.era() <= node.era()
                                ? node
                                : new RemoteWriterNode(file.era(), node.sequence(), node.tokens()),
                        ATTEMPTS)
                .thenCompose(node -> replace(look, node, ATTEMPTS));
    }

    private CompletableFuture<Look> replace(Look look, RemoteWriterNode node, int attempts) {
        WriterFile next = fileOf(node, look, look.file() != null && look.file().disksWin());
        return put(next, look).thenCompose(version -> {
            if (version != null) {
                ownToken = next.token();
                return completedFuture(new Look(next, version));
            }
            requireAttempts(attempts, key);
            return look().thenCompose(now ->
                    now.isContested() || (now.file() != null && now.file().sequence() >= next.sequence())
                            ? completedFuture(now)
                            : replace(now, node, attempts - 1));
        });
    }

    /** Begins a new era with a token of this cluster, whichever token the bucket has. */
    CompletableFuture<Look> seize(boolean disksWin) {
        return read().thenCompose(look -> {
            WriterFile file = look.file();
            UnaryOperator<RemoteWriterNode> change = node -> new RemoteWriterNode(
                    Math.max(node.era(), file == null ? 0 : file.era()) + 1,
                    Math.max(node.sequence(), file == null ? 0 : file.sequence()),
                    node.tokens());
            return offer(change, ATTEMPTS)
                    .thenCompose(node -> put(fileOf(node, look, disksWin), look))
                    .thenCompose(version -> look());
        });
    }

    private WriterFile fileOf(RemoteWriterNode node, Look before, boolean disksWin) {
        return standing.signed(new WriterFile(
                WriterFile.VERSION,
                node.sequence(),
                node.tokens().get(node.tokens().size() - 1),
                broker.get(),
                "",
                node.era(),
                disksWin,
                before.file() == null ? 0 : before.file().takeOvers(),
                before.file() == null ? 0 : before.file().vouched(),
                before.file() == null ? List.of() : before.file().sites()));
    }

    private CompletableFuture<@Nullable String> put(WriterFile file, Look before) {
        return bucket.call(objects -> objects.putIf(key, BucketJson.write(file), before.version()));
    }

    /** Adds a token to the node. */
    private CompletableFuture<RemoteWriterNode> offer(UnaryOperator<RemoteWriterNode> change, int attempts) {
        return readNode().thenCompose(stored -> {
            RemoteWriterNode next = change.apply(stored.map(node -> RemoteWriterNode.decode(node.data()))
                            .orElse(NO_TOKENS))
                    .with(HexFormat.of().toHexDigits(random.nextLong()));
            return writeNode(stored, next.encode(), attempts)
                    .thenCompose(written -> written ? completedFuture(next) : offer(change, attempts - 1));
        });
    }

    private CompletableFuture<Optional<StoredNode>> readNode() {
        return WriterTokens.<Optional<StoredNode>>call(done -> store.read(RemoteWriterNode.PATH, done))
                .thenApply(Outcome::value);
    }

    /** Completes with false if the node is no longer the one that was read, or its parent had to be created. */
    private CompletableFuture<Boolean> writeNode(Optional<StoredNode> before, byte[] data, int attempts) {
        requireAttempts(attempts, RemoteWriterNode.PATH);
        return commit(
                        before.isPresent()
                                ? StoreOp.set(
                                        RemoteWriterNode.PATH,
                                        data,
                                        before.get().version())
                                : StoreOp.create(RemoteWriterNode.PATH, data))
                .thenCompose(outcome -> {
                    if (outcome.failedWith(StoreError.NO_NODE)) {
                        return commit(StoreOp.create(RulesNode.PARENT, StoreOp.NO_DATA))
                                .thenApply(created -> false);
                    }
                    return completedFuture(!outcome.failedWith(StoreError.BAD_VERSION)
                            && !outcome.failedWith(StoreError.NODE_EXISTS)
                            && !outcome.value().isEmpty());
                });
    }

    private static void requireAttempts(int attempts, String name) {
        if (attempts == 0) {
            throw new UncheckedIOException(new IOException(name + " keeps changing"));
        }
    }

    private CompletableFuture<Outcome<List<OpResult>>> commit(StoreOp op) {
        return call(done -> store.commit(List.of(op), done));
    }

    private static <T> CompletableFuture<Outcome<T>> call(Consumer<Consumer<Outcome<T>>> request) {
        var answered = new CompletableFuture<Outcome<T>>();
        request.accept(answered::complete);
        return answered;
    }
}
