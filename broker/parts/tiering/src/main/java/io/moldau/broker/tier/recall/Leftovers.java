package io.moldau.broker.tier.recall;

import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionShard;
import io.moldau.broker.tier.TierPorts;
import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.config.TopicConfig;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.wire.Uuid;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the replicas of one loop whose topics are not tiered, and have a directory in the bucket all the same. After a
 * restart nothing on their disks says so. Rarely lists the topics' directories, and not at a start. On that loop.
 */
public final class Leftovers {

    private static final Logger LOG = LoggerFactory.getLogger(Leftovers.class);

    /** In intervals of a replica's work: a minute and an hour by default. */
    private static final int FIRST_DELAY = 2;

    private static final int PERIOD = 120;

    private final PartitionShard shard;
    private final TierPorts ports;
    private final Bucket bucket;

    public Leftovers(PartitionShard shard, TierPorts ports) {
        this.shard = shard;
        this.ports = ports;
        this.bucket = new Bucket(ports.store(), shard.loop());
    }

    /** Begins to look. Any thread. */
    public void start() {
        shard.loop().execute(() -> lookAfter(FIRST_DELAY));
    }

    private void lookAfter(int intervals) {
        shard.loop().schedule(intervals * ports.config().get().intervalMs(), this::look);
    }

    private void look() {
        if (shard.partitions().isEmpty()) {
            lookAfter(FIRST_DELAY);
        } else if (shard.partitions().stream().noneMatch(Leftovers::isUntiered)) {
            lookAfter(PERIOD);
        } else {
            list(null);
        }
    }

    private static boolean isUntiered(Partition partition) {
        TopicConfig config = partition.log().config();
        return !TopicTiering.of(config).enabled() && !config.compaction().enabled();
    }

    private void list(@Nullable String from) {
        var unused = bucket.call(store -> store.list(Bucket.TOPICS, false, from))
                .whenComplete((page, error) -> {
                    if (error != null) {
                        LOG.debug("The bucket's topics are listed later: {}", error.getMessage());
                        lookAfter(FIRST_DELAY);
                        return;
                    }
                    wake(Set.copyOf(page.directories()));
                    if (page.next() == null) {
                        lookAfter(PERIOD);
                    } else {
                        list(page.next());
                    }
                });
    }

    private void wake(Set<String> directories) {
        for (Partition partition : shard.partitions()) {
            Uuid topicId = partition.log().topicId();
            if (topicId != null
                    && directories.contains(Bucket.directoryOf(partition.id().topic(), topicId))) {
                // From its first use on, a replica has its duties.
                var unused = partition.log().tier().remote();
            }
        }
    }
}
