package io.moldau.cli.diagnosis;

import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoreTree;
import io.moldau.controller.store.StoredNode;
import io.moldau.controller.store.zookeeper.ZkEnsemble;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * Nodes as a command has read them from ZooKeeper, by their paths below the chroot. Unlike a broker's store it creates
 * nothing, not even the chroot, and continues beyond a node that it may not read.
 *
 * @param denied the nodes that ZooKeeper does not show to this client
 * @param hasIdentity whether the client has logged in or shown a certificate
 */
public record ZooKeeperNodes(
        NavigableMap<String, StoredNode> nodes,
        Map<String, List<ACL>> acls,
        NavigableSet<String> denied,
        boolean hasIdentity) {

    private static final int TIMEOUT_MS = 10_000;

    /** Nodes that are asked for at once; the brokers share the servers with this command. */
    private static final int IN_FLIGHT = 100;

    /** Stands for null, by its identity. */
    private static final byte[] NULL_DATA = {};

    /** The answers about one node; {@code code} is the first error among them. */
    private record Answer(String path, int code, @Nullable StoredNode node, List<ACL> acls, List<String> children) {

        static Answer failed(String path, int code) {
            return new Answer(path, code, null, List.of(), List.of());
        }
    }

    /**
     * Reads these nodes and all below them, except notifications and what old consumers store. Blocks.
     *
     * @throws IOException if ZooKeeper does not answer, or does not admit the client
     */
    public static ZooKeeperNodes read(ZkEnsemble ensemble, List<String> roots) throws IOException {
        CountDownLatch connected = new CountDownLatch(1);
        ZooKeeper client = ensemble.connect(TIMEOUT_MS, event -> {
            if (event.getState() == KeeperState.SyncConnected) {
                connected.countDown();
            }
        });
        try {
            try {
                if (!connected.await(TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
                    throw new IOException("no answer in " + TIMEOUT_MS + " ms");
                }
                return read(client, ensemble.address().chroot(), roots);
            } finally {
                client.close();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private static ZooKeeperNodes read(ZooKeeper client, String chroot, List<String> roots) throws IOException {
        ZKClientConfig config = client.getClientConfig();
        boolean hasIdentity = config.isSaslClientEnabled()
                || (config.getBoolean(ZKClientConfig.SECURE_CLIENT)
                        && config.getProperty("zookeeper.ssl.keyStore.location") != null);
        var found = new ZooKeeperNodes(new TreeMap<>(), new TreeMap<>(), new TreeSet<>(), hasIdentity);
        List<String> paths = new ArrayList<>(roots);
        for (int next = 0; next < paths.size(); ) {
            List<CompletableFuture<Answer>> answers =
                    paths.subList(next, Math.min(paths.size(), next + IN_FLIGHT)).stream()
                            .map(path -> ask(client, chroot, path))
                            .toList();
            next += answers.size();
            for (CompletableFuture<Answer> answer : answers) {
                found.add(answer.join(), paths);
            }
        }
        return found;
    }

    private static CompletableFuture<Answer> ask(ZooKeeper client, String chroot, String path) {
        CompletableFuture<Answer> done = new CompletableFuture<>();
        String full = chroot + path;
        client.getData(
                full,
                false,
                (code, name, context, data, stat) -> {
                    if (code != Code.OK.intValue()) {
                        done.complete(Answer.failed(path, code));
                        return;
                    }
                    client.getACL(
                            full,
                            null,
                            (aclCode, aclName, aclContext, acls, aclStat) -> {
                                if (aclCode != Code.OK.intValue()) {
                                    done.complete(Answer.failed(path, aclCode));
                                } else if (stat.getNumChildren() == 0
                                        || path.equals(StorePaths.CONSUMERS)
                                        || StoreTree.NOTIFICATIONS.contains(path)) {
                                    done.complete(new Answer(path, code, stored(data, stat), acls, List.of()));
                                } else {
                                    client.getChildren(
                                            full,
                                            false,
                                            (listCode, listName, listContext, children) -> done.complete(
                                                    listCode == Code.OK.intValue()
                                                            ? new Answer(path, code, stored(data, stat), acls, children)
                                                            : Answer.failed(path, listCode)),
                                            null);
                                }
                            },
                            null);
                },
                null);
        return done;
    }

    private static StoredNode stored(byte @Nullable [] data, Stat stat) {
        return new StoredNode(
                data == null ? NULL_DATA : data,
                stat.getVersion(),
                stat.getCzxid(),
                stat.getCtime(),
                stat.getEphemeralOwner());
    }

    private void add(Answer answer, List<String> toRead) throws IOException {
        Code code = Code.get(answer.code());
        String path = answer.path();
        StoredNode node = answer.node();
        if (node != null) {
            nodes.put(path, node);
            acls.put(path, answer.acls());
            answer.children().forEach(child -> toRead.add(path + "/" + child));
        } else if (code == Code.NOAUTH) {
            denied.add(path);
        } else if (code != Code.NONODE) {
            KeeperException refusal = KeeperException.create(code, path);
            throw new IOException(refusal.getMessage(), refusal);
        }
    }

    /** The node, if it exists and could be read. */
    public Optional<StoredNode> node(String path) {
        return Optional.ofNullable(nodes.get(path));
    }

    /** Whether the node's data is an array without bytes, which Kafka tells from null. */
    public boolean hasEmptyArray(String path) {
        return node(path)
                .filter(node -> node.data().length == 0 && node.data() != NULL_DATA)
                .isPresent();
    }

    /** The names of the children of a node that could be read, sorted. */
    public List<String> children(String parent) {
        // '0' follows '/'.
        return nodes.subMap(parent + "/", parent + "0").keySet().stream()
                .map(path -> path.substring(parent.length() + 1))
                .filter(name -> name.indexOf('/') < 0)
                .toList();
    }
}
