package io.moldau.bench;

import io.moldau.bench.ThreeBrokers.Mode;
import io.moldau.config.HostPort;
import io.moldau.process.CpuTime;
import io.moldau.process.Limits;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.runtime.system.BackgroundThreads;
import io.moldau.protocol.runtime.system.NettyLoopGroup;
import io.moldau.protocol.runtime.system.SystemClock;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.Transport;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.RpcOptions;
import io.moldau.protocol.transport.netty.NettyTransport;
import io.moldau.protocol.wire.Uuid;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/**
 * Measures one large group of the consumer protocol on one broker: the time to a settled assignment after all members
 * join, after one joins, leaves, crashes or hangs; the time from a partition's release to its next owner; and the broker's
 * processor time for a heartbeat, which includes what the broker uses when it is idle. One line per figure, as "median (min-max)", and at last Moldau's share of Kafka's.
 */
final class RebalanceTime {
    private static final int MEMBERS = Integer.getInteger("moldau.members", 1_000);
    private static final int TOPICS = Integer.getInteger("moldau.topics", 10);
    private static final int PARTITIONS_EACH = Integer.getInteger("moldau.partitions", 10_000) / TOPICS;
    private static final int STARTS = Integer.getInteger("moldau.starts", 3);
    private static final int CRASHES = Integer.getInteger("moldau.crashes", 2);
    private static final int HANGS = Integer.getInteger("moldau.hangs", 1);
    private static final int ROUNDS = Integer.getInteger("moldau.rounds", 2);
    private static final int SESSION_MS = Integer.getInteger("moldau.session.ms", 45_000);
    private static final int INTERVAL_MS = Integer.getInteger("moldau.interval.ms", 5_000);
    private static final int FIXED_RATE = Integer.getInteger("moldau.heartbeats.per.second", 5_000);
    private static final @Nullable String ASSIGNOR = System.getProperty("moldau.assignor");

    /** The part of a hanging member's session in which nothing changes, and processor time is measured. */
    private static final int WINDOW_MS = SESSION_MS - 2 * INTERVAL_MS;

    private static final int IDLE_MS = INTERVAL_MS;
    private static final double GOLDEN_RATIO = 0.618;

    private final ThreeBrokers broker;
    private final Loop loop;
    private final Dialer dialer;
    private final CompletableFuture<Long> failure;
    private final List<String> topics =
            IntStream.range(0, TOPICS).mapToObj(number -> "work-" + number).toList();
    private final List<Uuid> topicIds = new ArrayList<>();
    private final AtomicLong heartbeats = new AtomicLong();
    private final Random random = new Random();
    private final Map<String, List<Double>> figures = new LinkedHashMap<>();

    /** Belongs to the loop. */
    private final List<HeartbeatMember> members = new ArrayList<>();

    private int pauses;
    private long settledNs;

    private RebalanceTime(ThreeBrokers broker, Loop loop, Transport transport, CompletableFuture<Long> failure) {
        this.broker = broker;
        this.loop = loop;
        this.failure = failure;
        var options = new RpcOptions("member", Limits.HANG_MS, Limits.HANG_MS, 2, ConnectionOptions.defaults());
        this.dialer = new Dialer(transport, SystemClock.INSTANCE, loop, options);
    }

    /** Arguments: which modes (default: Moldau on a quorum, and KRaft). */
    public static void main(String[] args) throws Exception {
        if (WINDOW_MS <= 0) {
            throw new IllegalArgumentException("moldau.session.ms must be above twice moldau.interval.ms");
        }
        Map<Mode, Map<String, List<Double>>> all = new EnumMap<>(Mode.class);
        for (String name : args.length == 0 ? List.of("moldau_quorum", "kafka_kraft") : List.of(args)) {
            Mode mode = Mode.valueOf(name.toUpperCase(Locale.ROOT));
            Map<String, List<Double>> figures = measure(mode);
            figures.forEach((figure, values) ->
                    System.out.printf("%s\t%s\t%s\tn=%d%n", mode, figure, Spread.of(values, x -> x), values.size()));
            all.put(mode, figures);
        }
        all.getOrDefault(Mode.MOLDAU_QUORUM, Map.of()).forEach((figure, ours) -> {
            List<Double> theirs = all.getOrDefault(Mode.KAFKA_KRAFT, Map.of()).get(figure);
            if (theirs != null) {
                System.out.printf(
                        Locale.ROOT, "RATIO\t%s\t%.2f%n", figure, Spread.median(ours) / Spread.median(theirs));
            }
        });
    }

    private static Map<String, List<Double>> measure(Mode mode) throws Exception {
        Map<String, String> settings = new HashMap<>();
        settings.put("offsets.topic.replication.factor", "1");
        for (String bound : List.of("", "min.")) {
            settings.put("group.consumer." + bound + "session.timeout.ms", Integer.toString(SESSION_MS));
            settings.put("group.consumer." + bound + "heartbeat.interval.ms", Integer.toString(INTERVAL_MS));
        }
        if (mode != Mode.KAFKA_KRAFT) {
            settings.put("moldau.group.version", "1");
        }
        CompletableFuture<Long> failure = new CompletableFuture<>();
        try (ThreeBrokers broker = new ThreeBrokers(mode, 1, settings, null);
                var resolver = new BackgroundThreads("resolver", 1, 2 * MEMBERS);
                var loops = new NettyLoopGroup("members", 1, (where, cause) -> failure.completeExceptionally(cause))) {
            broker.launchAll();
            var run = new RebalanceTime(broker, loops.loops().get(0), new NettyTransport(loops, resolver), failure);
            run.prepare();
            run.run();
            return run.figures;
        }
    }

    /** Creates the topics, waits until all partitions and coordinators serve, and lets the broker come to rest. */
    private void prepare() throws Exception {
        try (Admin admin = Admin.create(Map.of(
                "bootstrap.servers", broker.bootstrap(),
                "request.timeout.ms", Limits.HANG_MS,
                "default.api.timeout.ms", Limits.HANG_MS))) {
            for (String topic : topics) {
                var created = admin.createTopics(List.of(new NewTopic(topic, PARTITIONS_EACH, (short) 1)));
                topicIds.add(Uuid.parse(created.topicId(topic).get().toString()));
            }
            // A broker applies changes in order, so the coordinators' topic is the last to be ready.
            for (int start = 0; start < STARTS; start++) {
                admin.listConsumerGroupOffsets("group-" + start).all().get();
            }
        }
        Thread.sleep(IDLE_MS);
    }

    private void run() throws Exception {
        HeartbeatMember.Group group = start(0);
        for (int start = 1; start < STARTS; start++) {
            onLoop(this::leaveAll);
            Thread.sleep(IDLE_MS / 2);
            group = start(start);
        }
        for (int hang = 0; hang < HANGS; hang++) {
            hang(group);
            join(group);
        }
        // From even shares and back to them, in both directions: the members that a change concerns differ.
        for (int round = 0; round < ROUNDS; round++) {
            join(group);
            leave(group);
            leave(group);
            join(group);
        }
        for (int crash = 0; crash < CRASHES; crash++) {
            crash(group);
        }
        onLoop(() -> members.forEach(HeartbeatMember::hang));
        double before = cpuSeconds();
        Thread.sleep(IDLE_MS);
        note("idle_cpu_ms_per_s", (cpuSeconds() - before) * 1e6 / IDLE_MS);
    }

    /** All members of a new group join at once. */
    private HeartbeatMember.Group start(int number) throws Exception {
        Owners owners = new Owners(TOPICS, PARTITIONS_EACH, "range".equals(ASSIGNOR));
        var group = new HeartbeatMember.Group(
                "group-" + number, loop, topics, topicIds, PARTITIONS_EACH, ASSIGNOR, owners, heartbeats, random);
        settle("all_join", begin(group, () -> IntStream.range(0, MEMBERS).forEach(any -> add(group))));
        return group;
    }

    private void join(HeartbeatMember.Group group) throws Exception {
        pause();
        settle("join", begin(group, () -> add(group)));
    }

    private void leave(HeartbeatMember.Group group) throws Exception {
        pause();
        settle("leave", begin(group, () -> anyMember().leave()));
    }

    /** A killed process: its connection closes. */
    private void crash(HeartbeatMember.Group group) throws Exception {
        awaitSteadyIntervals();
        HeartbeatMember member =
                CompletableFuture.supplyAsync(this::anyMember, loop).join();
        settle("crash", begin(group, member::crash));
        noteSessionEnd(member);
    }

    /** A lost machine: its connection stays. The wait for the end of its session serves to measure heartbeats. */
    private void hang(HeartbeatMember.Group group) throws Exception {
        awaitSteadyIntervals();
        HeartbeatMember member =
                CompletableFuture.supplyAsync(this::anyMember, loop).join();
        Change change = begin(group, member::hang);
        onLoop(() -> members.forEach(each -> each.pace(Math.max(1, MEMBERS * 1_000 / FIXED_RATE))));
        Thread.sleep(WINDOW_MS * 2L / 5); // for the compiler
        measureHeartbeats("fixed_rate", WINDOW_MS / 5);
        onLoop(() -> members.forEach(each -> each.pace(0)));
        measureHeartbeats("steady", WINDOW_MS * 2 / 5);
        if (change.settled().isDone()) {
            throw new IllegalStateException("the group changed while its heartbeats were measured");
        }
        awaitSettled("hang", change);
        noteSessionEnd(member);
        onLoop(member::disconnect);
    }

    /** No figure if the broker has not waited for the end of the session. */
    private void noteSessionEnd(HeartbeatMember member) {
        double millis = (settledNs - member.sentNs()) / 1e6 - SESSION_MS;
        if (millis > 0) {
            note("session_end_settled_ms", millis);
        }
    }

    private void measureHeartbeats(String name, int millis) throws Exception {
        double cpuBefore = cpuSeconds();
        long countBefore = heartbeats.get();
        long beganNs = System.nanoTime();
        Thread.sleep(millis);
        double seconds = (System.nanoTime() - beganNs) / 1e9;
        long count = heartbeats.get() - countBefore;
        double cpu = cpuSeconds() - cpuBefore;
        note(name + "_heartbeats_per_s", count / seconds);
        note(name + "_cpu_us_per_heartbeat", cpu * 1e6 / count);
    }

    /**
     * A change ends with heartbeats of the members that the next one is likely to concern. These pauses spread the
     * changes evenly over their interval, and are the same for each broker.
     */
    private void pause() throws Exception {
        awaitSteadyIntervals();
        Thread.sleep((long) (++pauses * GOLDEN_RATIO % 1 * INTERVAL_MS));
    }

    /** No change profits from the short intervals of the one before. */
    private void awaitSteadyIntervals() {
        long sinceNs = settledNs;
        Supplier<Boolean> areSteady = () ->
                members.stream().allMatch(member -> member.intervalMs() >= INTERVAL_MS || member.wasAnswered(sinceNs));
        Awaitility.await("the intervals of a settled group")
                .atMost(Limits.HANG)
                .until(() -> failure.isDone()
                        || CompletableFuture.supplyAsync(areSteady, loop).join());
    }

    private record Change(
            HeartbeatMember.Group group, long beganNs, long heartbeatsBefore, CompletableFuture<Long> settled) {}

    private Change begin(HeartbeatMember.Group group, Runnable cause) {
        Supplier<Change> task = () -> {
            var change = new Change(
                    group, System.nanoTime(), heartbeats.get(), group.owners().nextSettled());
            group.owners().takeHandOversMs();
            cause.run();
            return change;
        };
        return CompletableFuture.supplyAsync(task, loop).join();
    }

    private void settle(String name, Change change) throws Exception {
        double millis = awaitSettled(name, change);
        note(name + "_heartbeats_per_s", (heartbeats.get() - change.heartbeatsBefore()) * 1e3 / millis);
        CompletableFuture.supplyAsync(change.group().owners()::takeHandOversMs, loop)
                .join()
                .forEach(each -> note(name + "_release_to_owner_ms", each));
    }

    /** Notes and returns how many milliseconds the change takes. */
    private double awaitSettled(String name, Change change) throws Exception {
        settledNs = failure.applyToEither(change.settled(), nanos -> nanos).get(Limits.HANG_MS, TimeUnit.MILLISECONDS);
        double millis = (settledNs - change.beganNs()) / 1e6;
        note(name + "_settled_ms", millis);
        return millis;
    }

    private void add(HeartbeatMember.Group group) {
        String[] address = broker.address(0).split(":", 2);
        members.add(new HeartbeatMember(group, dialer, new HostPort(address[0], Integer.parseInt(address[1]))));
    }

    /** Takes one out of the list. */
    private HeartbeatMember anyMember() {
        return members.remove(random.nextInt(members.size()));
    }

    private void leaveAll() {
        members.forEach(HeartbeatMember::leave);
        members.clear();
    }

    private void onLoop(Runnable task) {
        CompletableFuture.runAsync(task, loop).join();
    }

    private double cpuSeconds() throws IOException {
        return CpuTime.secondsWithoutCompilers(broker.pid(0));
    }

    private void note(String figure, double value) {
        figures.computeIfAbsent(figure, any -> new ArrayList<>()).add(value);
    }
}
