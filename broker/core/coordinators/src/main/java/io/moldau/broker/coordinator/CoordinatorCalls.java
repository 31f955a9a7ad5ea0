package io.moldau.broker.coordinator;

import io.moldau.broker.partition.Partitions;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Loop;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Passes requests to coordinators, each on the loop of its partition. Immutable; any thread.
 *
 * @param <C> an active coordinator
 */
public final class CoordinatorCalls<C extends ActiveCoordinator> {

    private final Function<String, @Nullable TopicPartition> placement;
    private final Partitions partitions;
    private final Coordinators<C> coordinators;

    /** @param placement the partition in which an id is kept; null as long as the topic does not exist */
    public CoordinatorCalls(
            Function<String, @Nullable TopicPartition> placement, Partitions partitions, Coordinators<C> coordinators) {
        this.placement = placement;
        this.partitions = partitions;
        this.coordinators = coordinators;
    }

    /**
     * Calls the coordinator of an id.
     *
     * @param work runs on the coordinator's loop, and replies
     * @param onError receives the reason, on any loop, if no coordinator serves here
     */
    public void call(String id, Consumer<C> work, Consumer<ErrorCode> onError) {
        TopicPartition partition = placement.apply(id);
        if (partition == null) {
            onError.accept(ErrorCode.NOT_COORDINATOR);
            return;
        }
        Loop loop = partitions.shardOf(partition).loop();
        loop.run(() -> {
            try {
                coordinators.run(loop, partition, work);
            } catch (ApiException e) {
                onError.accept(e.error());
            }
        });
    }
}
