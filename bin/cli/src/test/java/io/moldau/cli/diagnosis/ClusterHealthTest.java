package io.moldau.cli.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.admin.Admin;
import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.LogDirDescription;
import io.moldau.admin.PartitionAdmin;
import io.moldau.admin.Probe;
import io.moldau.admin.Probe.Reason;
import io.moldau.cli.FakeConsole;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.report.FakeAdmin;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The commands on a cluster of one broker, whose third partition has no leader. */
class ClusterHealthTest {

    private final FakeConsole console = new FakeConsole();
    private final FakeAdmin admin = new FakeAdmin();
    private final List<Duration> pauses = new ArrayList<>();

    private int health(String... arguments) {
        return console.run(
                c -> new ClusterHealth(c, bootstrap -> admin, InstantSource.system(), this::onPause), arguments);
    }

    /** The partition gets its leader while the command waits. */
    private void onPause(Duration duration) {
        pauses.add(duration);
        admin.topics.remove("orders");
        admin.topic("orders", 2);
    }

    @Test
    void aHealthyClusterIsOneLineAndExitsWithZero() {
        admin.topic("orders", 2);

        assertThat(health()).isZero();

        assertThat(console.out()).isEqualTo("The cluster is healthy: 1 broker, 2 partitions, controller 1\n");
    }

    @Test
    void aBrokenClusterExitsWithTwoAndSaysWhatToDo() {
        admin.topic("orders", 3);

        assertThat(health()).isEqualTo(2);

        assertThat(console.out().lines())
                .startsWith(
                        "The cluster is broken: 1 broker, 3 partitions, controller 1",
                        "broken: orders-2: the partition has no leader")
                .anyMatch(line -> line.startsWith("  what to do: broker 1 is in the ISR and runs"));
    }

    @Test
    void severityHasAColorAtATerminalUnlessItIsUnwanted() {
        admin.topic("orders", 3);
        console.interactive();

        health();
        assertThat(console.out()).contains("\u001b[31mbroken\u001b[0m: orders-2");

        console.environment.put("NO_COLOR", "1");
        health();
        assertThat(console.out().lines()).contains("broken: orders-2: the partition has no leader");
    }

    @Test
    void aDegradedClusterExitsWithOne() {
        admin.logs.directories.add(new LogDirDescription(1, "/data", false, -1, -1, Map.of()));

        assertThat(health("--format", "json")).isEqualTo(1);

        assertThat(console.out())
                .startsWith("{\"health\":\"degraded\",\"summary\":\"1 broker, 0 partitions, controller 1\",\"reasons\":"
                        + "[{\"check\":\"offline_directory\",\"severity\":\"degraded\",\"problem\":\"broker 1 cannot");
    }

    /** Until its session with ZooKeeper expires, the metadata shows it as before. */
    @ParameterizedTest
    @EnumSource(
            value = Reason.class,
            names = {"REFUSED", "UNKNOWN_HOST", "TIMEOUT"})
    void aClusterIsBrokenAsSoonAsALeaderHasDied(Reason reason) {
        admin.topic("orders", 2);
        admin.probes.put(1, new Probe.Failed(reason, ""));

        assertThat(health()).isEqualTo(2);

        assertThat(console.out()).contains("broken: broker 1 advertises here:9092, ", "what to do: ");
    }

    @Test
    void aDeadBrokerThatLeadsNothingDegradesTheCluster() {
        admin.topic("orders", 2);
        admin.brokers.add(new BrokerDescription(2, "here", 9093, null));
        admin.probes.put(2, new Probe.Failed(Reason.REFUSED, ""));

        assertThat(health()).isEqualTo(1);

        assertThat(console.out()).contains("degraded: broker 2 advertises here:9093, where no process listens");
    }

    @Test
    void aControllerThatOnlyTheMetadataNamesIsNone() {
        PartitionAdmin resigned = proxy(
                PartitionAdmin.class,
                (self, method, arguments) ->
                        CompletableFuture.failedFuture(new ApiException(ErrorCode.NOT_CONTROLLER)));
        Admin cluster = proxy(
                Admin.class,
                (self, method, arguments) ->
                        method.getName().equals("partitions") ? resigned : method.invoke(admin, arguments));

        assertThat(console.run(c -> new ClusterHealth(c, bootstrap -> cluster, InstantSource.system(), this::onPause)))
                .isEqualTo(2);
        assertThat(console.out()).contains("broken: the cluster has no controller");
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @Test
    void waitsUntilTheClusterIsHealthy() {
        admin.topic("orders", 3);

        assertThat(health("--exit-when-healthy")).isZero();

        assertThat(pauses).hasSize(1);
        assertThat(console.out()).contains("The cluster is broken").endsWith("2 partitions, controller 1\n");
    }

    @Test
    void theDoctorExitsWithOneWhenItFindsSomething() {
        admin.topic("orders", 3);

        int code = console.run(c -> new Doctor(c, bootstrap -> admin, InstantSource.system(), this::onPause));

        assertThat(code).isEqualTo(1);
        assertThat(console.out()).startsWith("broken: orders-2: the partition has no leader\n  why it matters: ");
        assertThat(console.err()).isEqualTo("1 finding in 1 broker, 3 partitions, controller 1\n");
    }
}
