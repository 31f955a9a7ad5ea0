package io.moldau.admin;

import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.protocol.runtime.Alarm;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What happened when a client connected to the address of a broker. */
public sealed interface Probe {

    /**
     * A broker answered.
     *
     * @param broker its id; null when it does not say
     * @param cluster the id of its cluster; null when it reports none
     * @param controller the broker that it regards as the controller; -1 for none, and null from a cluster whose
     *     controllers are not brokers (KRaft)
     * @param apis the versions of each API that it supports, by the API's number
     * @param aheadMs how far its clock is ahead of this machine's, negative if it is behind; null from Kafka brokers,
     *     which do not report it
     * @param roundTripMs how long that answer took: the error of {@code aheadMs} is at most half of it
     * @param alarms those that the broker has raised; none from Kafka brokers, and for a user who may not describe the
     *     cluster
     * @param formerBrokers the last addresses of the brokers that it has seen live, and that are not live now
     * @param features the highest level that it knows of each feature, by name; null when that is not known
     */
    record Answered(
            @Nullable Integer broker,
            @Nullable String cluster,
            @Nullable Integer controller,
            Map<Integer, Versions> apis,
            @Nullable Long aheadMs,
            long roundTripMs,
            List<Alarm> alarms,
            List<BrokerDescription> formerBrokers,
            @Nullable Map<String, Integer> features)
            implements Probe {

        /** The answer of a broker whose features are not known. */
        public Answered(
                @Nullable Integer broker,
                @Nullable String cluster,
                @Nullable Integer controller,
                Map<Integer, Versions> apis,
                @Nullable Long aheadMs,
                long roundTripMs,
                List<Alarm> alarms,
                List<BrokerDescription> formerBrokers) {
            this(broker, cluster, controller, apis, aheadMs, roundTripMs, alarms, formerBrokers, null);
        }

        /** The answer of a broker without alarms, which knows of no former brokers. */
        public Answered(
                @Nullable Integer broker,
                @Nullable String cluster,
                @Nullable Integer controller,
                Map<Integer, Versions> apis,
                @Nullable Long aheadMs,
                long roundTripMs) {
            this(broker, cluster, controller, apis, aheadMs, roundTripMs, List.of(), List.of());
        }

        /** A copy with other alarms. */
        public Answered withAlarms(List<Alarm> others) {
            return new Answered(
                    broker, cluster, controller, apis, aheadMs, roundTripMs, others, formerBrokers, features);
        }
    }

    /** The versions of an API from the lowest to the highest. */
    record Versions(int lowest, int highest) {}

    /**
     * No broker answered.
     *
     * @param message the system's reason
     */
    record Failed(Reason reason, String message) implements Probe {}

    /** Why no broker answered. */
    enum Reason {
        /** The name service does not know the host. */
        UNKNOWN_HOST,
        /** No process listens on the port. */
        REFUSED,
        /** Nothing came back in time. */
        TIMEOUT,
        /** The connection was opened, but the peer is not a broker, or expects an encrypted connection. */
        NO_BROKER
    }
}
