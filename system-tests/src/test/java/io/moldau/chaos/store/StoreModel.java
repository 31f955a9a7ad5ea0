package io.moldau.chaos.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.controller.store.OpResult;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreOp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link MetadataStore} answers to one request after the other, for persistent nodes of which none with children
 * is deleted. It shares no code with any store.
 */
record StoreModel(Map<String, Node> nodes) {
    static final StoreModel EMPTY = new StoreModel(Map.of());

    record Node(String data, int version) {
        Node(byte[] data, int version) {
            this(new String(data, UTF_8), version);
        }
    }

    /** An answer, which may be a {@link StoreError}, and the state after it. */
    record Step(Object answer, StoreModel next) {}

    Step read(String path) {
        return new Step(Optional.ofNullable(nodes.get(path)), this);
    }

    Step children(String path) {
        Set<String> names = nodes.keySet().stream()
                .filter(child -> parent(child).equals(path))
                .map(child -> child.substring(path.length() + 1))
                .collect(Collectors.toSet());
        return new Step(nodes.containsKey(path) ? names : StoreError.NO_NODE, this);
    }

    Step commit(List<StoreOp> ops) {
        StoreModel next = this;
        List<Object> results = new ArrayList<>();
        for (StoreOp op : ops) {
            Step step = next.apply(op);
            if (step.answer() instanceof StoreError) {
                return new Step(step.answer(), this);
            }
            results.add(step.answer());
            next = step.next();
        }
        return new Step(results, next);
    }

    private Step apply(StoreOp op) {
        String path = op.path();
        Node node = nodes.get(path);
        if (op instanceof StoreOp.Create create && (parent(path).isEmpty() || nodes.containsKey(parent(path)))) {
            return node == null ? put(path, new Node(create.data(), 0)) : new Step(StoreError.NODE_EXISTS, this);
        }
        if (node == null) {
            return new Step(StoreError.NO_NODE, this);
        }
        int expected =
                op instanceof StoreOp.SetData set ? set.expectedVersion() : ((StoreOp.Delete) op).expectedVersion();
        if (expected != StoreOp.ANY_VERSION && expected != node.version()) {
            return new Step(StoreError.BAD_VERSION, this);
        }
        return put(path, op instanceof StoreOp.SetData set ? new Node(set.data(), node.version() + 1) : null);
    }

    private Step put(String path, @Nullable Node node) {
        Map<String, Node> next = new HashMap<>(nodes);
        next.compute(path, (same, before) -> node);
        return new Step(new OpResult(path, node == null ? -1 : node.version()), new StoreModel(next));
    }

    private static String parent(String path) {
        return path.substring(0, path.lastIndexOf('/'));
    }
}
