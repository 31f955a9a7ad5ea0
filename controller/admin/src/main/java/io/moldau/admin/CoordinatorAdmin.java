package io.moldau.admin;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Describes the coordinators of a cluster. Futures fail as described in {@link Admin}. */
public interface CoordinatorAdmin {

    /**
     * Every replica of a coordinator's log on the brokers that answer, sorted by partition, then broker. Kafka brokers
     * do not report their replicas.
     */
    CompletableFuture<PartialResult<List<CoordinatorDescription>>> describe();
}
