package io.moldau.broker;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.jobs.CancelJobHandler;
import io.moldau.broker.api.jobs.DescribeJobsHandler;
import io.moldau.broker.api.jobs.JobRelations;
import io.moldau.broker.api.jobs.PlanScanHandler;
import io.moldau.broker.api.jobs.ScanHandler;
import io.moldau.broker.api.jobs.ScanStepHandler;
import io.moldau.broker.maintenance.scan.ReplicaScanner;
import io.moldau.broker.maintenance.scan.ScanContext;
import io.moldau.broker.maintenance.scan.Scans;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.snapshot.Source;
import java.util.List;

/** The part of a broker's graph that offers its jobs to clients, and runs scans. */
record JobGraph(BrokerContext broker, Partitions partitions) implements Part {

    @Override
    public List<ApiHandler<?>> handlers() {
        BrokerPorts ports = broker.ports();
        ReplicaScanner scanner = new ReplicaScanner(partitions, ports.jobThreads(), ports.clock(), ports.heapBytes());
        ScanContext context = new ScanContext(broker.id(), broker.jobs(), scanner, broker::image, broker.peers());
        return List.of(
                new DescribeJobsHandler(broker.jobs()),
                new CancelJobHandler(broker.jobs()),
                new ScanHandler(new Scans(context, ports.heapBytes())),
                new PlanScanHandler(scanner),
                new ScanStepHandler(scanner));
    }

    @Override
    public List<Source<?>> relations() {
        return JobRelations.sources(broker.jobs());
    }
}
