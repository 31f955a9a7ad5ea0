package io.moldau.chaos.input;

import io.moldau.process.BrokerProcess;
import io.moldau.process.JavaProcess;
import io.moldau.process.Limits;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.runtime.system.BackgroundThreads;
import io.moldau.protocol.runtime.system.NettyLoopGroup;
import io.moldau.protocol.transport.Transport;
import io.moldau.protocol.transport.netty.NettyTransport;
import io.moldau.sim.hostile.HostileClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import org.awaitility.Awaitility;

/**
 * Fifty hostile clients as a program, so that their collections and compilations do not stop a client that measures.
 * Its arguments are the broker's port on this machine and a seed. Each second it prints how many requests it has sent.
 */
final class HostileClients {

    private static final String BEGUN = "begun";
    private static final String SENT = "sent ";

    private static final int CLIENTS = 50;

    /**
     * Each client's mean pause after a response, with five requests in flight: a thousand requests per second from all
     * clients.
     */
    private static final int PAUSE_MS = 250;

    private HostileClients() {}

    /** Starts the program, and returns when its clients begin to connect. It ends by itself only after a defect. */
    static JavaProcess start(BrokerProcess broker, long seed) {
        JavaProcess process = JavaProcess.start(
                "hostile clients",
                broker.directory().resolve("hostile.out"),
                // Real clients have other machines; here their optimising compiler would take one of the broker's
                // cores.
                List.of("-Xmx128m", "-XX:TieredStopAtLevel=1"),
                System.getProperty("java.class.path"),
                List.of(HostileClients.class.getName(), Integer.toString(broker.port()), Long.toString(seed)));
        Awaitility.await()
                .atMost(Limits.HANG)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> process.output().contains(BEGUN) || !process.isAlive());
        return process;
    }

    /** How many requests the program had sent at its last report. */
    static long sent(JavaProcess process) {
        return process.output()
                .lines()
                .filter(line -> line.matches(SENT + "\\d+"))
                .mapToLong(line -> Long.parseLong(line.substring(SENT.length())))
                .max()
                .orElse(0);
    }

    public static void main(String[] args) throws InterruptedException {
        int port = Integer.parseInt(args[0]);
        long seed = Long.parseLong(args[1]);
        CountDownLatch failed = new CountDownLatch(1);
        NettyLoopGroup loops = new NettyLoopGroup("hostile", 1, (where, defect) -> {
            defect.printStackTrace();
            failed.countDown();
        });
        Loop loop = loops.loops().get(0);
        Transport transport = new NettyTransport(loops, new BackgroundThreads("resolver", 1, CLIENTS));
        List<HostileClient> clients = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(new HostileClient("127.0.0.1", port, loop, transport, new Random(seed + i))
                    .pausing(PAUSE_MS)
                    .rehearsed());
        }
        System.out.println(BEGUN);
        clients.forEach(HostileClient::start);
        loop.execute(() -> report(loop, clients));
        failed.await();
        System.exit(1);
    }

    private static void report(Loop loop, List<HostileClient> clients) {
        System.out.println(
                SENT + clients.stream().mapToLong(HostileClient::sent).sum());
        loop.schedule(1_000, () -> report(loop, clients));
    }
}
