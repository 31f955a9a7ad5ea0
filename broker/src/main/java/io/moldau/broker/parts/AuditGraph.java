package io.moldau.broker.parts;

import io.moldau.broker.BrokerContext;
import io.moldau.broker.Part;
import io.moldau.broker.ReplicationGraph;
import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.audit.DescribeAuditHandler;
import io.moldau.broker.api.audit.ReadReplicaHandler;
import io.moldau.broker.api.audit.StartAuditHandler;
import io.moldau.broker.maintenance.audit.AuditMetric;
import io.moldau.broker.maintenance.audit.AuditPorts;
import io.moldau.broker.maintenance.audit.Auditor;
import io.moldau.broker.metrics.MetricGroup;
import io.moldau.broker.metrics.MetricTable;
import io.moldau.broker.partition.Partitions;
import java.util.List;

/** The part of a broker's graph that audits and repairs its replicas. */
record AuditGraph(BrokerContext broker, Partitions partitions, Auditor auditor) implements Part {

    static AuditGraph of(BrokerContext broker, ReplicationGraph replication) {
        AuditPorts ports = new AuditPorts(
                broker.id(),
                replication.partitions(),
                broker::image,
                broker.peers(),
                broker.jobs(),
                broker.ports().threads().jobThreads());
        Auditor auditor = new Auditor(broker.config().storage().audit(), ports);
        replication.observe(loop -> auditor.observer());
        return new AuditGraph(broker, replication.partitions(), auditor);
    }

    @Override
    public List<ApiHandler<?>> handlers() {
        return List.of(
                new StartAuditHandler(auditor),
                new DescribeAuditHandler(auditor),
                new ReadReplicaHandler(partitions, broker.ports().threads().jobThreads()));
    }

    @Override
    public void addMetrics(MetricTable table) {
        MetricGroup audits = table.group("kafka.log", "LogAudit");
        audits.gauge("DamagedReplicaCount", auditor::damagedReplicas);
        audits.meter("AuditedBytesPerSec", () -> auditor.metrics().get(AuditMetric.BYTES));
        audits.meter("RepairsPerSec", () -> auditor.metrics().get(AuditMetric.REPAIRS));
        audits.meter("UnresolvedFindingsPerSec", () -> auditor.metrics().get(AuditMetric.UNRESOLVED));
    }
}
