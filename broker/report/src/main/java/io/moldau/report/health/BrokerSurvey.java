package io.moldau.report.health;

import io.moldau.admin.ClusterDescription;
import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.Futures;
import io.moldau.admin.Probe;
import io.moldau.admin.Probe.Answered;
import io.moldau.admin.ProbeAdmin;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Probes every broker that can be found. One that has lost its registration is missing in the metadata, but it may
 * still run, and only its own alarms say why; so the bootstrap servers and the last known addresses are asked as well.
 */
final class BrokerSurvey {

    private final ProbeAdmin admin;
    private final Map<Integer, Probe> probes = new TreeMap<>();

    private BrokerSurvey(ProbeAdmin admin) {
        this.admin = admin;
    }

    /** The answer or failure of each live broker, and the answers and timeouts of the others, by id. Blocks. */
    static Map<Integer, Probe> of(ProbeAdmin admin, ClusterDescription cluster) {
        BrokerSurvey survey = new BrokerSurvey(admin);
        List<CompletableFuture<Probe>> live = survey.ask(cluster.brokers());
        List<CompletableFuture<Probe>> bootstrap = survey.ask(admin.bootstrapServers().stream()
                .filter(server -> cluster.brokers().stream()
                        .noneMatch(broker -> broker.host().equals(server.host()) && broker.port() == server.port()))
                .toList());
        for (int i = 0; i < live.size(); i++) {
            survey.probes.put(cluster.brokers().get(i).id(), Futures.await(live.get(i)));
        }
        answers(bootstrap).forEach(survey::add);
        survey.askFormerBrokers(cluster);
        return survey.probes;
    }

    /** The answers of the bootstrap servers, by id, for a cluster that cannot be described. Blocks. */
    static Map<Integer, Probe> ofBootstrapServers(ProbeAdmin admin) {
        BrokerSurvey survey = new BrokerSurvey(admin);
        answers(survey.ask(admin.bootstrapServers())).forEach(survey::add);
        return survey.probes;
    }

    /** A broker without replicas may have left for good, and anything may have its address by now. */
    private void askFormerBrokers(ClusterDescription cluster) {
        Set<Integer> missed = new HashSet<>();
        cluster.topics().forEach(topic -> topic.partitions().forEach(each -> missed.addAll(each.replicas())));
        missed.removeAll(probes.keySet());
        List<BrokerDescription> former = probes.values().stream()
                .flatMap(probe -> probe instanceof Answered answered ? answered.formerBrokers().stream() : Stream.of())
                .filter(broker -> missed.contains(broker.id()))
                .distinct()
                .toList();
        List<CompletableFuture<Probe>> asked = ask(former);
        answers(asked)
                .filter(answer -> missed.contains(answer.broker()))
                .filter(answer -> answer.cluster() == null || Objects.equals(answer.cluster(), cluster.id()))
                .forEach(this::add);
        // The port of a dead process refuses connections; that of one that hangs does not.
        for (int i = 0; i < former.size(); i++) {
            if (Futures.await(asked.get(i)) instanceof Probe.Failed failed && failed.reason() == Probe.Reason.TIMEOUT) {
                probes.putIfAbsent(former.get(i).id(), failed);
            }
        }
    }

    /** Two processes may claim one id: the alarms of both count. */
    private void add(Answered answer) {
        Integer id = answer.broker();
        if (id != null && id >= 0 && probes.putIfAbsent(id, answer) instanceof Answered known) {
            probes.put(
                    id,
                    known.withAlarms(Stream.concat(known.alarms().stream(), answer.alarms().stream())
                            .distinct()
                            .toList()));
        }
    }

    private List<CompletableFuture<Probe>> ask(Collection<BrokerDescription> brokers) {
        return brokers.stream().map(admin::probe).toList();
    }

    private static Stream<Answered> answers(List<CompletableFuture<Probe>> pending) {
        return pending.stream()
                .map(Futures::await)
                .flatMap(probe -> probe instanceof Answered answered ? Stream.of(answered) : Stream.of());
    }
}
