package io.moldau.controller.store.zookeeper;

import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/** Reads small nodes a thousand at a time, which ZooKeeper can from 3.6 on and Curator cannot. On the store's loop. */
final class ZkMultiRead {
    /** With the longest names of topics, a request has a third of the megabyte that ZooKeeper accepts. */
    private static final int NODES_PER_REQUEST = 1_000;

    private static final int MAX_IN_FLIGHT = 4;

    private final ZooKeeper zooKeeper;
    private final String chroot;
    private final List<String> paths;
    private final Loop loop;
    private final Consumer<Outcome<Map<String, StoredNode>>> done;
    private final Map<String, StoredNode> found = new HashMap<>();
    private int sent;
    private int inFlight;
    private boolean ended;

    private ZkMultiRead(
            ZooKeeper zooKeeper,
            String chroot,
            List<String> paths,
            Loop loop,
            Consumer<Outcome<Map<String, StoredNode>>> done) {
        this.zooKeeper = zooKeeper;
        this.chroot = chroot;
        this.paths = paths;
        this.loop = loop;
        this.done = done;
    }

    /** The result leaves out the nodes that do not exist; any other error fails all of it. */
    static void read(
            ZooKeeper zooKeeper,
            String chroot,
            List<String> paths,
            Loop loop,
            Consumer<Outcome<Map<String, StoredNode>>> done) {
        new ZkMultiRead(zooKeeper, chroot, paths, loop, done).advance();
    }

    private void advance() {
        for (; inFlight < MAX_IN_FLIGHT && sent < paths.size(); inFlight++) {
            List<String> part = paths.subList(sent, Math.min(paths.size(), sent + NODES_PER_REQUEST));
            sent += part.size();
            List<Op> reads = new ArrayList<>(part.size());
            part.forEach(path -> reads.add(Op.getData(chroot + path)));
            zooKeeper.multi(
                    reads, (code, path, context, results) -> loop.execute(() -> onRead(part, code, results)), null);
        }
        if (inFlight == 0) {
            done.accept(Outcome.done(found));
        }
    }

    /** @param code that of the first node that has failed, if there are results */
    private void onRead(List<String> part, int code, @Nullable List<OpResult> results) {
        inFlight--;
        for (int i = 0; i < part.size() && !ended; i++) {
            if (results == null) {
                fail(part.get(i), code);
            } else if (results.get(i) instanceof OpResult.GetDataResult node) {
                found.put(part.get(i), ZkMetadataStore.node(node.getData(), node.getStat()));
            } else if (results.get(i) instanceof OpResult.ErrorResult error
                    && error.getErr() != Code.NONODE.intValue()) {
                fail(part.get(i), error.getErr());
            }
        }
        if (!ended) {
            advance();
        }
    }

    private void fail(String path, int code) {
        ended = true;
        done.accept(Outcome.refused(ZkErrors.of(code), ZkErrors.describe("read", path, code)));
    }
}
