package io.moldau.broker.inspect.relations;

import io.moldau.protocol.relations.Relation;
import java.util.List;
import java.util.function.Consumer;

/** Gathers relations from the brokers of the cluster. It checks no ACL. */
@FunctionalInterface
public interface Gatherer {
    /**
     * Gathers rows, which the brokers capture after this call. Any thread.
     *
     * @param relations of the {@link Catalog}, or {@link Relation#select projections} of them; each name once
     * @param timeoutMs after which a broker counts as missing
     * @param done runs once, on the controller loop
     */
    void gather(List<Relation> relations, int timeoutMs, Consumer<Gathered> done);
}
