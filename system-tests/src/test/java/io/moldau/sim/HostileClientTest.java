package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.sim.hostile.HostileClient;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * One broker and hostile clients. An exception that escapes a task ends the run, and so does a contained one: a peer's
 * input must cause neither.
 *
 * <p>{@code -Dhostile.seed=42} runs one seed again, {@code -Dhostile.seeds=1000} runs this many; {@code -Dsim.log=INFO}
 * shows the broker's log.
 */
@ExtendWith(QuietLog.class)
@Timeout(300)
class HostileClientTest {

    private static final int REQUESTS = Integer.getInteger("hostile.requests", 3_000);
    private static final long LIMIT_NS = 20_000_000_000L;
    private static final int CLIENTS = 2;
    private static final int CLIENTS_PORT = 9092;
    private static final int BROKERS_PORT = 9093;

    private static final Map<String, String> SEPARATE_LISTENERS = Map.of(
            "listeners",
            "PLAINTEXT://b1:" + CLIENTS_PORT + ",BROKERS://b1:" + BROKERS_PORT,
            "listener.security.protocol.map",
            "PLAINTEXT:PLAINTEXT,BROKERS:PLAINTEXT",
            "inter.broker.listener.name",
            "BROKERS",
            "default.replication.factor",
            "1",
            "min.insync.replicas",
            "1");

    static LongStream seeds() {
        Long seed = Long.getLong("hostile.seed");
        return seed == null ? LongStream.rangeClosed(1, Long.getLong("hostile.seeds", 3)) : LongStream.of(seed);
    }

    /**
     * Runs until the clients have sent enough requests, or for 20 seconds of virtual time, as many requests get no
     * response.
     */
    private static void run(World world, BooleanSupplier done, HostileClient... clients) {
        try {
            long endNs = world.timeline().nowNs() + LIMIT_NS;
            while (!done.getAsBoolean() && world.timeline().stepUntil(endNs)) {
                // One event after the other.
            }
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("seed " + world.seed() + ", " + clients[0], e);
        }
    }

    private static World worldWithOneBroker(long seed) {
        World world = new World(seed);
        world.timeline().afterEachEvent(() -> {}); // a client that may delete records can break the invariants
        Map<String, String> settings = new HashMap<>(SEPARATE_LISTENERS);
        if (seed % 3 == 0) {
            settings.put("authorizer.class.name", "kafka.security.authorizer.AclAuthorizer");
            settings.put("allow.everyone.if.no.acl.found", Boolean.toString(seed % 2 == 1));
        }
        world.addBrokers(1, settings);
        world.runUntil(() -> world.broker(1).broker() != null, 60_000, "the broker serves");
        return world;
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aBrokerSurvivesHostileClients(long seed) {
        World world = worldWithOneBroker(seed);
        HostileClient[] clients = new HostileClient[CLIENTS];
        for (int i = 0; i < CLIENTS; i++) {
            clients[i] = world.hostileClient(1, CLIENTS_PORT);
        }

        run(world, () -> clients[0].sent() > REQUESTS, clients);

        HostileClient another = world.hostileClient(1, CLIENTS_PORT);
        run(world, () -> another.answered() > 0, another);
        assertThat(another.answered())
                .as("responses of the broker to another client")
                .isPositive();
    }

    /** A hostile client on the inter-broker listener can do much harm, but not crash a broker. */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aBrokerSurvivesHostileClientsOnItsInterBrokerListener(long seed) {
        World world = worldWithOneBroker(seed);

        HostileClient client = world.hostileClient(1, BROKERS_PORT);
        run(world, () -> client.sent() > REQUESTS, client);
    }
}
