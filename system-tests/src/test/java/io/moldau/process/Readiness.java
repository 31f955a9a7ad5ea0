package io.moldau.process;

import java.net.InetSocketAddress;
import java.time.Duration;
import org.awaitility.Awaitility;

/** Waits until a broker serves clients: its metadata response has at least one live broker. */
final class Readiness {

    private Readiness() {}

    static void await(InetSocketAddress broker, JavaProcess process, Duration limit) {
        Awaitility.await("a metadata response of " + broker)
                .atMost(limit)
                .pollInterval(Duration.ofMillis(50))
                .pollDelay(Duration.ZERO)
                .until(() -> !process.isAlive() || knowsABroker(broker));
        if (!process.isAlive()) {
            throw new AssertionError(process.tail());
        }
    }

    private static boolean knowsABroker(InetSocketAddress broker) {
        return MetadataProbe.ask(broker).stream().anyMatch(answer -> answer.brokers() > 0);
    }
}
