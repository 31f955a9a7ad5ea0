package io.moldau.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Several hosts on this machine, each a network namespace of its own on one bridge, with the tests at the bridge
 * itself. Links between them can be cut in either direction: packets are then lost, as in a broken switch. Needs Linux,
 * root and iproute2. Used by one thread; tests that run side by side get networks of their own.
 *
 * <p>A cut gives the sender a unused hardware address for the receiver, which needs no kernel module.
 */
public final class HostNetwork implements AutoCloseable {

    private static final String UNUSED_ADDRESS = "02:00:00:00:00:01";

    /** The number of the host of the tests, and of processes without a network namespace. */
    public static final int HERE = 1;

    /** Locked for as long as the network exists, so that no other JVM takes its number. */
    private final FileChannel claim;

    private final String bridge;
    private final String namespacePrefix;
    private final String addressPrefix;
    private final Set<Integer> hosts = new TreeSet<>();
    private final List<String[]> cuts = new ArrayList<>();

    /** Whether this machine supports network namespaces and the tests may create them. */
    public static boolean isAvailable() {
        String probe = "moldau-probe-" + ProcessHandle.current().pid();
        try {
            run("ip", "netns", "add", probe);
            run("ip", "netns", "del", probe);
            return true;
        } catch (IllegalStateException e) {
            return false;
        }
    }

    /** Builds a network of hosts with these numbers, from 2 to 99. */
    public HostNetwork(Collection<Integer> numbers) {
        int network = 0;
        FileChannel claimed;
        while ((claimed = claim(network)) == null) {
            network++;
        }
        claim = claimed;
        bridge = "moldau" + network;
        namespacePrefix = bridge + "-";
        addressPrefix = "10.77." + network + ".";
        takeDown(); // the network of a killed test
        // A client that outlives the bridge must not look for these hosts beyond this machine.
        String subnet = address(0) + "/24";
        String metric = Long.toString(ProcessHandle.current().pid());
        run("ip", "route", "replace", "unreachable", subnet, "metric", metric);
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> NativeCommand.succeeds("ip", "route", "del", "unreachable", subnet, "metric", metric)));
        run("ip", "link", "add", bridge, "type", "bridge");
        run("ip", "addr", "add", address(HERE) + "/24", "dev", bridge);
        run("ip", "link", "set", bridge, "up");
        for (int number : numbers) {
            String name = namespace(number);
            run("ip", "netns", "add", name);
            hosts.add(number);
            run("ip", "link", "add", name, "type", "veth", "peer", "name", "eth0", "netns", name);
            run("ip", "link", "set", name, "master", bridge, "up");
            run("ip", "-n", name, "addr", "add", address(number) + "/24", "dev", "eth0");
            run("ip", "-n", name, "link", "set", "eth0", "up");
            run("ip", "-n", name, "link", "set", "lo", "up");
        }
    }

    /** Null if another JVM has that network. */
    private static @Nullable FileChannel claim(int network) {
        Path file = Path.of(System.getProperty("java.io.tmpdir"), "moldau-network-" + network + ".lock");
        try {
            FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (channel.tryLock() != null) {
                return channel;
            }
            channel.close();
            return null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A host to start processes on. */
    public Host host(int number) {
        if (number == HERE) {
            return new Host(address(HERE), List.of());
        }
        return new Host(address(number), List.of("ip", "netns", "exec", namespace(number)));
    }

    private String address(int number) {
        return addressPrefix + number;
    }

    private String namespace(int number) {
        return namespacePrefix + number;
    }

    /** Drops the packets from {@code from} to {@code to}; the opposite direction does not change. */
    public void cut(int from, int to) {
        String device = from == HERE ? bridge : "eth0";
        String[] where = {address(to), "dev", device};
        run(at(from, "neigh", "replace", where[0], "lladdr", UNUSED_ADDRESS, "nud", "permanent", where[1], where[2]));
        cuts.add(at(from, "neigh", "del", where[0], where[1], where[2]));
    }

    /** Cuts a host off from every other, both ways. */
    public void isolate(int number) {
        Set<Integer> others = new TreeSet<>(hosts);
        others.add(HERE);
        others.remove(number);
        for (int other : others) {
            cut(number, other);
            cut(other, number);
        }
    }

    /** Restores all links. */
    public void healAll() {
        cuts.forEach(HostNetwork::run);
        cuts.clear();
    }

    private String[] at(int number, String... command) {
        List<String> line = new ArrayList<>(List.of("ip"));
        if (number != HERE) {
            line.addAll(List.of("-n", namespace(number)));
        }
        line.addAll(List.of(command));
        return line.toArray(String[]::new);
    }

    /** Takes the network down; processes that still run on its hosts keep them until they end. */
    @Override
    public void close() {
        try (claim) {
            takeDown();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void takeDown() {
        // The interfaces on this side first: a namespace exists until its last process has ended.
        for (String line : run("ip", "-br", "link").split("\n", -1)) {
            if (line.startsWith(namespacePrefix) || line.startsWith(bridge + " ")) {
                run("ip", "link", "del", line.split("[@ ]", -1)[0]);
            }
        }
        for (String line : run("ip", "netns", "list").split("\n", -1)) {
            if (line.startsWith(namespacePrefix)) {
                run("ip", "netns", "del", line.split(" ", -1)[0]);
            }
        }
    }

    private static String run(String... command) {
        return NativeCommand.output(Map.of(), command);
    }
}
