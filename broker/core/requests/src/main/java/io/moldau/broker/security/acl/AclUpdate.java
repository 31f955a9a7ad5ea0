package io.moldau.broker.security.acl;

import io.moldau.controller.store.AclChangeNode;
import io.moldau.controller.store.AclNode;
import io.moldau.controller.store.BulkRead;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.security.acl.AclEntry;
import io.moldau.protocol.security.acl.AclFilter;
import io.moldau.protocol.security.acl.ResourcePattern;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One request's changes of ACLs. Reads the nodes of some patterns, edits their entries, and writes them with their
 * notifications in a transaction that fails if another broker has written one of them since; then it reads again. So
 * no change undoes another (CVE-2024-27309). Lives on the store's loop, for one use.
 *
 * <p>A node that is deleted and created again starts at version 0, and may be mistaken for the one that was read.
 * Therefore a deletion also raises the version of the node's directory, which each write of an existing node checks.
 */
final class AclUpdate {

    /**
     * The size limit of a transaction, of a node, and of a directory listing. ZooKeeper closes a connection over a
     * packet of 1 MiB, and a broker that cannot list the ACLs cannot start.
     */
    static final int MAX_PACKET_BYTES = 1_000_000;

    private static final int MAX_PATTERNS_PER_TRANSACTION = 100;

    /** Generous, since an attempt fails only when another has succeeded. */
    private static final int MAX_CONFLICTS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(AclUpdate.class);

    private final MetadataStore store;
    private final AclFeed feed;
    private final Set<ResourcePattern> waiting;
    private final BiConsumer<ResourcePattern, Set<AclEntry>> edit;
    private final Consumer<Map<ResourcePattern, ApiException>> done;
    private final Map<ResourcePattern, ApiException> errors = new TreeMap<>();
    private int conflicts;

    AclUpdate(
            MetadataStore store,
            AclFeed feed,
            Set<ResourcePattern> patterns,
            BiConsumer<ResourcePattern, Set<AclEntry>> edit,
            Consumer<Map<ResourcePattern, ApiException>> done) {
        this.store = store;
        this.feed = feed;
        this.waiting = new LinkedHashSet<>(patterns);
        this.edit = edit;
        this.done = done;
    }

    /** Changes the patterns that are left. */
    void next() {
        List<ResourcePattern> patterns =
                waiting.stream().limit(MAX_PATTERNS_PER_TRANSACTION).toList();
        if (patterns.isEmpty()) {
            done.accept(errors);
            return;
        }
        // Directories first, so that their versions are not newer than the nodes.
        List<String> paths = Stream.concat(
                        patterns.stream().map(AclUpdate::directory).distinct(),
                        patterns.stream().map(AclNode::path))
                .toList();
        BulkRead.nodes(store, paths, read -> {
            if (read.isDone()) {
                new Transaction(read.value()).commit(patterns);
            } else {
                fail(read);
            }
        });
    }

    private void fail(Outcome<?> refusal) {
        ApiException error = new ApiException(
                ErrorCode.UNKNOWN_SERVER_ERROR,
                "the metadata store has not confirmed the change of ACLs; it is safe to repeat it: " + refusal);
        waiting.forEach(pattern -> errors.put(pattern, error));
        done.accept(errors);
    }

    private static String directory(ResourcePattern pattern) {
        return AclNode.directory(pattern.type(), pattern.patternType());
    }

    private static int listedBytes(ResourcePattern pattern) {
        return Integer.BYTES + pattern.name().getBytes(StandardCharsets.UTF_8).length;
    }

    /** One attempt to write the changes of some patterns. */
    private final class Transaction {

        private final Map<String, StoredNode> nodes;
        private final Map<String, Integer> listingBytes = new HashMap<>();
        private final Map<String, StoreOp> ofDirectories = new TreeMap<>();
        private final List<StoreOp> ops = new ArrayList<>();
        private final Map<ResourcePattern, Set<AclEntry>> changed = new TreeMap<>();
        private int bytes;

        Transaction(Map<String, StoredNode> nodes) {
            this.nodes = nodes;
        }

        void commit(List<ResourcePattern> patterns) {
            for (ResourcePattern pattern : patterns) {
                try {
                    add(pattern);
                } catch (ApiException e) {
                    errors.put(pattern, e);
                    waiting.remove(pattern);
                }
            }
            if (ops.isEmpty()) {
                next();
            } else {
                ops.addAll(ofDirectories.values());
                store.commit(ops, this::onCommitted);
            }
        }

        /** A change that does not fit any more stays for the next transaction. */
        private void add(ResourcePattern pattern) {
            StoredNode node = nodes.get(AclNode.path(pattern));
            Optional<Set<AclEntry>> stored = AclFeed.entries(pattern, node);
            Set<AclEntry> before = stored.orElse(Set.of(AclFeed.MALFORMED));
            Set<AclEntry> after = new LinkedHashSet<>(before);
            edit.accept(pattern, after);
            if (after.equals(before)) {
                waiting.remove(pattern);
                return;
            }
            if (stored.isEmpty() && !after.isEmpty()) {
                throw new ApiException(
                        ErrorCode.INVALID_REQUEST,
                        "the stored ACLs of this resource pattern are malformed; remove them first");
            }
            List<StoreOp> writes = List.of(write(pattern, node, after), AclChangeNode.notification(pattern));
            // The size of an operation counts the characters of its path, which may have more bytes.
            int size = listedBytes(pattern)
                    + writes.stream().mapToInt(StoreOp::sizeBytes).sum();
            if (size > MAX_PACKET_BYTES && !before.containsAll(after)) {
                throw new ApiException(
                        ErrorCode.INVALID_REQUEST,
                        "the ACLs of one resource pattern may take at most " + MAX_PACKET_BYTES + " bytes");
            }
            if (ops.isEmpty() || bytes + size <= MAX_PACKET_BYTES) {
                if (node == null) {
                    reserveName(pattern);
                } else {
                    checkDirectory(directory(pattern), after.isEmpty());
                }
                bytes += size;
                ops.addAll(writes);
                changed.put(pattern, after);
            }
        }

        private static StoreOp write(ResourcePattern pattern, @Nullable StoredNode node, Set<AclEntry> entries) {
            String path = AclNode.path(pattern);
            if (node == null) {
                return StoreOp.create(path, AclNode.encode(entries));
            }
            return entries.isEmpty()
                    ? new StoreOp.Delete(path, node.version())
                    : StoreOp.set(path, AclNode.encode(entries), node.version());
        }

        private void reserveName(ResourcePattern pattern) {
            AclFilter siblings = AclFilter.of(pattern.type(), null, pattern.patternType());
            int listed = listingBytes.computeIfAbsent(
                    directory(pattern),
                    directory -> feed.image()
                            .patterns()
                            .filter(siblings::matches)
                            .mapToInt(AclUpdate::listedBytes)
                            .sum());
            if (listed + listedBytes(pattern) > MAX_PACKET_BYTES) {
                throw new ApiException(
                        ErrorCode.INVALID_REQUEST,
                        "the metadata store cannot list more resource patterns of this type; replace some by a prefix");
            }
            listingBytes.put(directory(pattern), listed + listedBytes(pattern));
        }

        private void checkDirectory(String directory, boolean deletes) {
            StoredNode node = nodes.get(directory);
            int version = node == null ? 0 : node.version();
            if (deletes) {
                ofDirectories.put(directory, StoreOp.set(directory, StoreOp.NO_DATA, version));
            } else {
                ofDirectories.putIfAbsent(directory, new StoreOp.Check(directory, version));
            }
        }

        private void onCommitted(Outcome<?> outcome) {
            if (outcome.isDone()) {
                changed.forEach((pattern, entries) -> LOG.info(
                        "changed the ACLs of {}: it has {} now", LogSafe.safe(pattern.toString()), entries.size()));
                feed.apply(changed);
                waiting.removeAll(changed.keySet());
                next();
            } else if (conflicts < MAX_CONFLICTS
                    && Stream.of(StoreError.BAD_VERSION, StoreError.NODE_EXISTS, StoreError.NO_NODE)
                            .anyMatch(outcome::failedWith)) {
                conflicts++;
                next();
            } else {
                fail(outcome);
            }
        }
    }
}
