package io.moldau.broker.security.acl;

import io.moldau.config.AuthorizerConfig;
import io.moldau.controller.membership.ChangeNotifications;
import io.moldau.controller.membership.Feed;
import io.moldau.controller.store.AclChangeNode;
import io.moldau.controller.store.AclNode;
import io.moldau.controller.store.BulkRead;
import io.moldau.controller.store.MalformedNodeException;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreLayout;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.security.acl.AclEntry;
import io.moldau.protocol.security.acl.AclOperation;
import io.moldau.protocol.security.acl.PatternType;
import io.moldau.protocol.security.acl.PermissionType;
import io.moldau.protocol.security.acl.ResourcePattern;
import io.moldau.protocol.security.acl.ResourceType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an {@link AclImage} equal to the ACLs in the store. While the store cannot be reached the last image stays in
 * force. Lives on the store's loop; any thread may read the image.
 */
public final class AclFeed implements Feed {

    /** Stands for the entries of a malformed node, any of which may deny. Deleting this ACL deletes the node. */
    static final AclEntry MALFORMED =
            new AclEntry(AclEntry.ANY_PRINCIPAL, AclEntry.ANY_HOST, AclOperation.ALL, PermissionType.DENY);

    private static final Logger LOG = LoggerFactory.getLogger(AclFeed.class);

    private final MetadataStore store;
    private final ChangeNotifications literal;
    private final ChangeNotifications prefixed;
    private volatile AclImage image;

    /** The image is empty until {@link #start} is done: the broker must not accept requests before. */
    public AclFeed(MetadataStore store, AuthorizerConfig config) {
        this.store = store;
        this.image = new AclImage(config);
        this.literal = notifications(PatternType.LITERAL);
        this.prefixed = notifications(PatternType.PREFIXED);
    }

    private ChangeNotifications notifications(PatternType patternType) {
        return new ChangeNotifications(
                store,
                AclChangeNode.directory(patternType),
                done -> readAll(patternType, done),
                (notification, done) -> read(Set.of(AclChangeNode.decode(patternType, notification)), done));
    }

    /** The ACLs in force. */
    public AclImage image() {
        return image;
    }

    /**
     * Changes ACLs in the store and notifies all brokers. On this broker the changes are in force before {@code done}
     * runs. On the store's loop.
     *
     * @param patterns for each of which {@link AclNode#isStorable} holds
     * @param edit changes a copy of the stored entries of a pattern; runs again after a conflicting write by another
     *     broker
     * @param done receives the error for each pattern whose change failed or has an unknown outcome
     */
    public void update(
            Set<ResourcePattern> patterns,
            BiConsumer<ResourcePattern, Set<AclEntry>> edit,
            Consumer<Map<ResourcePattern, ApiException>> done) {
        new AclUpdate(store, this, patterns, edit, done).next();
    }

    @Override
    public void start(Consumer<Outcome<Boolean>> done) {
        StoreLayout.create(
                store,
                AclNode.layout(),
                ifDone(done, created -> literal.start(ifDone(done, read -> prefixed.start(done)))));
    }

    @Override
    public void resume() {
        literal.resume();
        prefixed.resume();
    }

    private void readAll(PatternType patternType, Consumer<Outcome<Boolean>> done) {
        List<String> directories = AclNode.TYPES.stream()
                .map(type -> AclNode.directory(type, patternType))
                .toList();
        BulkRead.children(store, directories, ifDone(done, listed -> {
            // The known patterns as well: their nodes may have been deleted between two sessions.
            Set<ResourcePattern> patterns = image.patterns()
                    .filter(pattern -> pattern.patternType() == patternType)
                    .collect(Collectors.toCollection(TreeSet::new));
            for (ResourceType type : AclNode.TYPES) {
                listed.getOrDefault(AclNode.directory(type, patternType), List.of())
                        .forEach(name -> patterns.add(new ResourcePattern(type, name, patternType)));
            }
            read(patterns, done);
        }));
    }

    private void read(Set<ResourcePattern> patterns, Consumer<Outcome<Boolean>> done) {
        BulkRead.nodes(store, patterns.stream().map(AclNode::path).toList(), ifDone(done, nodes -> {
            Map<ResourcePattern, Set<AclEntry>> read = new TreeMap<>();
            for (ResourcePattern pattern : patterns) {
                read.put(
                        pattern,
                        entries(pattern, nodes.get(AclNode.path(pattern))).orElse(Set.of(MALFORMED)));
            }
            apply(read);
            done.accept(Outcome.done(true));
        }));
    }

    /** Publishes the entries of some patterns in one image. */
    void apply(Map<ResourcePattern, Set<AclEntry>> stored) {
        AclImage next = image;
        for (Map.Entry<ResourcePattern, Set<AclEntry>> each : stored.entrySet()) {
            next = next.with(each.getKey(), each.getValue());
        }
        image = next;
    }

    /** The entries of a node, which need not exist; absent if it is malformed. */
    static Optional<Set<AclEntry>> entries(ResourcePattern pattern, @Nullable StoredNode node) {
        try {
            return Optional.of(node == null ? Set.of() : AclNode.decode(pattern, node.data()));
        } catch (MalformedNodeException e) {
            LOG.error(
                    "{}: only super users have access to its resources until its ACLs are removed",
                    LogSafe.safe(String.valueOf(e.getMessage())));
            return Optional.empty();
        }
    }

    private static <T> Consumer<Outcome<T>> ifDone(Consumer<Outcome<Boolean>> otherwise, Consumer<T> next) {
        return outcome -> {
            if (outcome.isDone()) {
                next.accept(outcome.value());
            } else {
                otherwise.accept(outcome.refusal());
            }
        };
    }
}
