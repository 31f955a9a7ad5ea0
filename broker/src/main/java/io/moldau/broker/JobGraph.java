package io.moldau.broker;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.control.InterBrokerOnly;
import io.moldau.broker.api.jobs.CancelJobHandler;
import io.moldau.broker.api.jobs.DescribeJobsHandler;
import io.moldau.broker.api.jobs.PlanScanHandler;
import io.moldau.broker.api.jobs.ScanHandler;
import io.moldau.broker.api.jobs.ScanStepHandler;
import io.moldau.broker.jobs.Jobs;
import io.moldau.broker.maintenance.scan.ReplicaScanner;
import io.moldau.broker.maintenance.scan.ScanContext;
import io.moldau.broker.maintenance.scan.Scans;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.partition.Partitions;
import io.moldau.config.NetworkConfig;
import io.moldau.protocol.transport.client.Dialer;
import java.util.List;

/** The part of a broker's graph that offers its jobs to clients, and runs scans. */
record JobGraph(int brokerId, Jobs jobs, BrokerPorts ports, Dialer dialer) {
    List<ApiHandler<?>> handlers(Partitions partitions, MetadataCache metadata, NetworkConfig network) {
        ReplicaScanner scanner = new ReplicaScanner(partitions, ports.jobThreads(), ports.clock(), ports.heapBytes());
        ScanContext context = new ScanContext(
                brokerId, jobs, scanner, metadata::image, dialer, network.interBrokerListener(), ports.random());
        return List.of(
                new DescribeJobsHandler(jobs),
                new CancelJobHandler(jobs),
                new ScanHandler(new Scans(context, ports.heapBytes())),
                new InterBrokerOnly<>(new PlanScanHandler(scanner), network),
                new InterBrokerOnly<>(new ScanStepHandler(scanner), network));
    }
}
