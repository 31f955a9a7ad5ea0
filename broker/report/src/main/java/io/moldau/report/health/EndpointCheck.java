package io.moldau.report.health;

import static io.moldau.report.health.Severity.BROKEN;
import static io.moldau.report.health.Severity.DEGRADED;

import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.Probe.Answered;
import io.moldau.admin.Probe.Failed;
import io.moldau.admin.Probe.Reason;
import io.moldau.config.HostPort;
import java.util.Set;

/** Checks the addresses that brokers give to clients: {@code advertised.listeners}. */
enum EndpointCheck implements Check {
    WILDCARD_ADDRESS {
        @Override
        void examine(BrokerDescription broker, Facts facts, Findings findings) {
            if (WILDCARDS.contains(broker.host())) {
                findings.add(
                        BROKEN,
                        advertises(broker) + ", which is no address that a client can connect to",
                        "clients on other machines connect to themselves instead",
                        "set advertised.listeners of broker " + broker.id() + " to a name that clients resolve");
            }
        }
    },
    LOOPBACK_ADDRESS {
        @Override
        void examine(BrokerDescription broker, Facts facts, Findings findings) {
            boolean elsewhere = facts.remote()
                    || facts.cluster().brokers().stream()
                            .anyMatch(other -> !isLoopback(other.host()) && !WILDCARDS.contains(other.host()));
            if (isLoopback(broker.host()) && elsewhere) {
                findings.add(
                        Severity.RISK,
                        advertises(broker) + ", which is another machine for each client",
                        "clients on other machines reach the first broker, then fail with connection errors",
                        "set advertised.listeners of broker " + broker.id()
                                + " to the name of its machine; for clients of both kinds, give it two listeners");
            }
        }
    },
    UNKNOWN_HOST {
        @Override
        void examine(BrokerDescription broker, Facts facts, Findings findings) {
            if (hasFailed(broker, facts, Reason.UNKNOWN_HOST)) {
                addUnreachable(
                        broker,
                        facts,
                        findings,
                        "a name that this machine cannot resolve",
                        "start broker " + broker.id()
                                + " if its container has just died, because its name goes with it;"
                                + " otherwise add the name to DNS or /etc/hosts, or set the broker's advertised.listeners"
                                + " to a name that clients resolve");
            }
        }
    },
    CONNECTION_REFUSED {
        @Override
        void examine(BrokerDescription broker, Facts facts, Findings findings) {
            if (hasFailed(broker, facts, Reason.REFUSED)) {
                addUnreachable(
                        broker,
                        facts,
                        findings,
                        "where no process listens",
                        "start broker " + broker.id() + " if it has just died; otherwise correct the port in its"
                                + " advertised.listeners, or the port that its container publishes");
            }
        }
    },
    NO_ANSWER {
        @Override
        void examine(BrokerDescription broker, Facts facts, Findings findings) {
            if (hasFailed(broker, facts, Reason.TIMEOUT)) {
                findings.add(
                        BROKEN,
                        advertises(broker) + ", which does not answer in time",
                        "clients here wait for every request to broker " + broker.id(),
                        "check firewalls between this machine and the broker; if it answers on its own machine, it is"
                                + " the network, and if not, its process hangs: restart it");
            }
        }
    },
    NO_BROKER {
        @Override
        void examine(BrokerDescription broker, Facts facts, Findings findings) {
            if (hasFailed(broker, facts, Reason.NO_BROKER)) {
                findings.add(
                        BROKEN,
                        advertises(broker)
                                + ", where something answers that is no broker, or wants another security.protocol",
                        "clients here cannot use the partitions that broker " + broker.id() + " leads",
                        "give that listener the same security protocol on all brokers, and advertise its own port; otherwise another program has the port");
            }
        }
    },
    OTHER_BROKER {
        @Override
        void examine(BrokerDescription broker, Facts facts, Findings findings) {
            if (facts.probes().get(broker.id()) instanceof Answered answered
                    && answered.broker() != null
                    && answered.broker() != broker.id()) {
                findings.add(
                        BROKEN,
                        advertises(broker) + ", where broker " + answered.broker() + " answers",
                        "clients get errors for every partition that broker " + broker.id() + " leads",
                        "give each broker an address of its own in advertised.listeners");
            }
        }
    },
    OTHER_CLUSTER {
        @Override
        void examine(BrokerDescription broker, Facts facts, Findings findings) {
            if (facts.probes().get(broker.id()) instanceof Answered answered
                    && answered.cluster() != null
                    && facts.cluster().id() != null
                    && !answered.cluster().equals(facts.cluster().id())) {
                findings.add(
                        BROKEN,
                        advertises(broker) + ", where a broker of cluster " + answered.cluster() + " answers",
                        "records may go to the wrong cluster",
                        "correct advertised.listeners of broker " + broker.id());
            }
        }
    },
    CLOCK_SKEW {
        @Override
        void examine(BrokerDescription broker, Facts facts, Findings findings) {
            if (facts.probes().get(broker.id()) instanceof Answered answered
                    && answered.aheadMs() != null
                    && Math.abs(answered.aheadMs()) > MAX_SKEW_MS + answered.roundTripMs()) {
                findings.add(
                        Severity.RISK,
                        "the clock of broker " + broker.id() + " is " + Math.abs(answered.aheadMs()) / 1000 + " s "
                                + (answered.aheadMs() > 0 ? "ahead of" : "behind") + " this machine's",
                        "retention, lag in seconds and lookups by time go by the timestamps of different clocks",
                        "run an NTP client, such as chrony, on both machines");
            }
        }
    };

    private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "::", "0:0:0:0:0:0:0:0");
    private static final long MAX_SKEW_MS = 1_000;

    abstract void examine(BrokerDescription broker, Facts facts, Findings findings);

    @Override
    public void examine(Facts facts, Findings findings) {
        facts.cluster().brokers().forEach(broker -> examine(broker, facts, findings));
    }

    private static String advertises(BrokerDescription broker) {
        return "broker " + broker.id() + " advertises " + new HostPort(broker.host(), broker.port());
    }

    /** Reports an unreachable broker, which is worse when it leads partitions. */
    private static void addUnreachable(
            BrokerDescription broker, Facts facts, Findings findings, String problem, String remedy) {
        boolean leads = facts.partitions().values().stream().anyMatch(each -> each.leader() == broker.id());
        findings.add(
                leads ? BROKEN : DEGRADED,
                advertises(broker) + ", " + problem,
                leads
                        ? "clients here cannot use the partitions that broker " + broker.id() + " leads"
                        : "clients here will not be able to use partitions that broker " + broker.id()
                                + " comes to lead",
                remedy);
    }

    /** Whether this host name means the machine on which it is used. */
    static boolean isLoopback(String host) {
        return host.equals("localhost") || host.startsWith("127.") || host.equals("::1");
    }

    /** Ignores wildcard addresses, which {@link #WILDCARD_ADDRESS} reports. */
    private static boolean hasFailed(BrokerDescription broker, Facts facts, Reason reason) {
        return facts.probes().get(broker.id()) instanceof Failed failed
                && failed.reason() == reason
                && !WILDCARDS.contains(broker.host());
    }
}
