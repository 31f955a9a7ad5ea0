package io.moldau.chaos.store;

import io.moldau.controller.store.OpResult;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StoredNode;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The requests of all clients of a {@link MetadataStore} with their answers, in the order of real time. One thread
 * only.
 */
public final class StoreHistory {
    private final Set<Request> requests = new LinkedHashSet<>();

    /** Counts starts and ends: only their order matters. */
    private long time;

    /** Notes the start of a read, and returns what notes its end. */
    Consumer<Outcome<Optional<StoredNode>>> read(String path) {
        var request = new Request("read " + path, false, model -> model.read(path));
        return outcome -> request.finish(
                outcome.map(found -> found.map(node -> new StoreModel.Node(node.data(), node.version()))));
    }

    Consumer<Outcome<List<String>>> children(String path) {
        var request = new Request("list " + path, false, model -> model.children(path));
        return outcome -> request.finish(outcome.map(Set::copyOf));
    }

    Consumer<Outcome<List<OpResult>>> commit(List<StoreOp> ops) {
        var request = new Request(ops, true, model -> model.commit(ops));
        requests.add(request); // unlike a read, it counts without an answer
        return request::finish;
    }

    /** Empty if the history is linearizable; otherwise says where it is not. */
    public Optional<String> violation() {
        return Linearizability.violation(StoreModel.EMPTY, requests);
    }

    /** The number of requests that have an answer. */
    public long answered() {
        return requests.stream().filter(request -> request.answer != null).count();
    }

    @Override
    public String toString() {
        return answered() + " answered requests, " + (requests.size() - answered()) + " commits of unknown outcome";
    }

    private final class Request implements Linearizability.Operation<StoreModel> {
        private final Object description;
        private final boolean writes;
        private final Function<StoreModel, StoreModel.Step> action;
        private final long start = time++;
        private long end = Linearizability.NEVER;
        private @Nullable Object answer;

        Request(Object description, boolean writes, Function<StoreModel, StoreModel.Step> action) {
            this.description = description;
            this.writes = writes;
            this.action = action;
        }

        void finish(Outcome<?> outcome) {
            if (outcome.failedWith(StoreError.SESSION_EXPIRED)) {
                requests.remove(this); // the port promises that it has no effect
            } else if (!outcome.failedWith(StoreError.CONNECTION_LOSS)) {
                end = time++;
                answer = outcome.isDone() ? outcome.value() : outcome.error().orElseThrow();
                requests.add(this);
            }
        }

        @Override
        public long start() {
            return start;
        }

        @Override
        public long end() {
            return end;
        }

        @Override
        public boolean isReadOnly() {
            return !writes || answer instanceof StoreError;
        }

        @Override
        public Optional<StoreModel> applyTo(StoreModel state) {
            StoreModel.Step step = action.apply(state);
            return answer == null || answer.equals(step.answer()) ? Optional.of(step.next()) : Optional.empty();
        }

        @Override
        public String toString() {
            return start + ".." + end + " " + description + " -> " + answer;
        }
    }
}
