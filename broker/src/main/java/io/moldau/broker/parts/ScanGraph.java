package io.moldau.broker.parts;

import io.moldau.broker.BrokerContext;
import io.moldau.broker.BrokerPorts;
import io.moldau.broker.Part;
import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.scan.PlanScanHandler;
import io.moldau.broker.api.scan.ScanHandler;
import io.moldau.broker.api.scan.ScanStepHandler;
import io.moldau.broker.maintenance.scan.ReplicaScanner;
import io.moldau.broker.maintenance.scan.ScanContext;
import io.moldau.broker.maintenance.scan.Scans;
import io.moldau.broker.partition.Partitions;
import java.util.List;

/** The part of a broker's graph that runs scans. */
record ScanGraph(BrokerContext broker, Partitions partitions) implements Part {

    @Override
    public List<ApiHandler<?>> handlers() {
        BrokerPorts ports = broker.ports();
        ReplicaScanner scanner = new ReplicaScanner(
                partitions,
                ports.threads().jobThreads(),
                ports.clock(),
                ports.machine().heapBytes());
        ScanContext context = new ScanContext(broker.id(), broker.jobs(), scanner, broker::image, broker.peers());
        return List.of(
                new ScanHandler(new Scans(context, ports.machine().heapBytes())),
                new PlanScanHandler(scanner),
                new ScanStepHandler(scanner));
    }
}
