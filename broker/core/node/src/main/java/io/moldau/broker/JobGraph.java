package io.moldau.broker;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.jobs.CancelJobHandler;
import io.moldau.broker.api.jobs.DescribeJobsHandler;
import io.moldau.broker.api.jobs.JobRelations;
import io.moldau.broker.snapshot.Source;
import java.util.List;

/** The part of a broker's graph that offers its jobs to clients. */
record JobGraph(BrokerContext broker) implements Part {

    @Override
    public List<ApiHandler<?>> handlers() {
        return List.of(new DescribeJobsHandler(broker.jobs()), new CancelJobHandler(broker.jobs()));
    }

    @Override
    public List<Source<?>> relations() {
        return JobRelations.sources(broker.jobs());
    }
}
