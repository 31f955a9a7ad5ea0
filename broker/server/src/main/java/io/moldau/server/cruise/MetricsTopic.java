package io.moldau.server.cruise;

import io.moldau.admin.Admin;
import io.moldau.admin.ClusterAdmin;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.NewTopic;
import io.moldau.config.ClientConfig;
import io.moldau.config.CruiseControlConfig.Creation;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the topic, or gives one that exists its retention and at least its partitions. Blocks. */
record MetricsTopic(String name, Creation wanted) {

    private static final Logger LOG = LoggerFactory.getLogger(MetricsTopic.class);
    private static final long FIRST_PAUSE_MS = 5_000;
    private static final long LONGEST_PAUSE_MS = 60_000;

    /** Gives up after the configured attempts: the topic may still exist, or be created by its first record. */
    void prepare(ClientConfig client) throws InterruptedException {
        try (Admin admin = ClusterAdmin.of(client)) {
            long pauseMs = FIRST_PAUSE_MS;
            for (int attempt = 1; !create(admin) && attempt < wanted.attempts(); attempt++) {
                Thread.sleep(pauseMs); // other brokers may still be starting
                pauseMs = Math.min(2 * pauseMs, LONGEST_PAUSE_MS);
            }
        }
    }

    private boolean create(Admin admin) throws InterruptedException {
        Map<String, String> settings = new HashMap<>(retention());
        if (wanted.minInSyncReplicas() > 0) {
            settings.put("min.insync.replicas", Integer.toString(wanted.minInSyncReplicas()));
        }
        try {
            await(admin.createTopic(
                    new NewTopic(name, wanted.partitions(), wanted.replicationFactor(), List.of(), settings, false)));
            return true;
        } catch (ExecutionException | TimeoutException e) {
            if (e.getCause() instanceof ApiException refusal && refusal.error() == ErrorCode.TOPIC_ALREADY_EXISTS) {
                update(admin);
                return true;
            }
            LOG.warn("cannot create Cruise Control's topic {}: {}", name, e.toString());
            return false;
        }
    }

    private void update(Admin admin) throws InterruptedException {
        ConfigResource topic = ConfigResource.topic(name);
        try {
            Map<String, String> changes = new HashMap<>(retention());
            await(admin.configs().describe(topic)).forEach(now -> changes.remove(now.name(), now.value()));
            if (!changes.isEmpty()) {
                await(admin.configs().alter(topic, changes, Set.of()));
            }
            if (await(admin.topics()).stream()
                    .anyMatch(now -> now.name().equals(name) && now.partitions().size() < wanted.partitions())) {
                await(admin.addPartitions(name, wanted.partitions(), List.of()));
            }
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("cannot update Cruise Control's topic {}: {}", name, e.toString());
        }
    }

    private Map<String, String> retention() {
        return Map.of("retention.ms", Long.toString(wanted.retentionMs()), "cleanup.policy", "delete");
    }

    private <T> T await(CompletableFuture<T> call) throws InterruptedException, ExecutionException, TimeoutException {
        return call.get(wanted.timeoutMs(), TimeUnit.MILLISECONDS);
    }
}
