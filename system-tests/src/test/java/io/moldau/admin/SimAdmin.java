package io.moldau.admin;

import io.moldau.config.ClientConfig;
import io.moldau.protocol.transport.client.ClientRuntime;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.sim.World;
import io.moldau.sim.runtime.SimClock;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.SimProcess;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The admin client of production in a simulation, for commands that block: each call runs the world until its answer. */
public final class SimAdmin {

    private static final long LIMIT_MS = 120_000;

    private SimAdmin() {}

    /** An admin client of this world; {@code beforeCall} receives the name of each method that sends, and may throw. */
    public static Admin of(World world, Consumer<String> beforeCall) {
        return of(world, Map.of("bootstrap.servers", world.bootstrap()), beforeCall);
    }

    /** The same with these settings, the bootstrap servers among them. */
    public static Admin of(World world, Map<String, String> settings, Consumer<String> beforeCall) {
        SimProcess process = new SimProcess("admin", world.timeline(), new SimClock(world.timeline()));
        SimLoop loop = process.loop("admin");
        ClientConfig config = ClientConfig.of(settings);
        ClientRuntime runtime = new ClientRuntime(
                loop,
                process.clock(),
                world.network().transport(process.name(), process, List.of(loop)),
                process.newChance(),
                () -> {});
        ClusterClient client = runtime.newClient(config, false);
        ProbeAdmin probes = new ClusterProbes(runtime, config.bootstrapServers());
        Admin admin = new ClusterAdmin(client, process.clock(), config, probes, () -> loop.execute(client::close));
        return (Admin) blocking(Admin.class, admin, world, beforeCall);
    }

    private static Object blocking(Class<?> type, Object target, World world, Consumer<String> beforeCall) {
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
            if (method.getReturnType() == CompletableFuture.class) {
                beforeCall.accept(method.getName());
            }
            Object result;
            try {
                result = method.invoke(target, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
            if (result instanceof CompletableFuture<?> answer) {
                world.runUntil(answer::isDone, LIMIT_MS, "the answer to " + method.getName());
            }
            return method.getReturnType().isInterface() && !(result instanceof List)
                    ? blocking(method.getReturnType(), result, world, beforeCall)
                    : result;
        });
    }
}
