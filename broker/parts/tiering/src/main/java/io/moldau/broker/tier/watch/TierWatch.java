package io.moldau.broker.tier.watch;

import io.moldau.broker.tier.TierShard;
import io.moldau.config.RemoteConfig;
import io.moldau.protocol.runtime.Loop;
import java.util.List;
import java.util.function.Supplier;

/** Looks at the tiered replicas of a broker every few seconds, for its alarms and metrics. On the controller loop. */
public final class TierWatch {
    private static final long INTERVAL_MS = 5_000;
    private static final String DELAY = "moldau.remote.alarm.delay.ms";

    private final List<TierShard> shards;
    private final Loop loop;
    private final Supplier<RemoteConfig> config;
    private final TierAlarms alarms;
    private volatile List<TierStatus> latest = List.of();
    private boolean hurried;

    /** Begins the looks. */
    public TierWatch(List<TierShard> shards, Loop loop, Supplier<RemoteConfig> config, TierAlarms alarms) {
        this.shards = shards;
        this.loop = loop;
        this.config = config;
        this.alarms = alarms;
        shards.forEach(shard -> shard.onLoss(() -> loop.execute(this::onLoss)));
        loop.schedule(INTERVAL_MS, this::look);
    }

    /** What the last look has found. Any thread. */
    public List<TierStatus> latest() {
        return latest;
    }

    private void look() {
        hurried = false;
        loop.schedule(INTERVAL_MS, this::look);
        update();
    }

    /** A command that follows an audit must see the alarm. The next look adds further losses. */
    private void onLoss() {
        if (!hurried) {
            hurried = true;
            update();
        }
    }

    private void update() {
        var unused = TierStatus.ofAll(shards, loop).thenAccept(replicas -> {
            latest = replicas;
            alarms.update(replicas, config.get().settings().getLong(DELAY));
        });
    }
}
