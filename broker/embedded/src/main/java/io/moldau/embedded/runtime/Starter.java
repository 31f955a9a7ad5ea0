package io.moldau.embedded.runtime;

import io.moldau.embedded.EmbeddedCluster;
import java.util.function.Function;

/** The way into the brokers' class loader. */
public final class Starter implements Function<EmbeddedCluster.Plan, EmbeddedCluster> {

    /** For the class loader. */
    public Starter() {}

    @Override
    public EmbeddedCluster apply(EmbeddedCluster.Plan plan) {
        return RunningCluster.start(plan);
    }
}
