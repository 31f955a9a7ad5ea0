package io.moldau.config;

/**
 * Defaults for new topics, and whether topics may be created automatically or deleted.
 *
 * @param autoCreate whether a metadata request for an unknown topic may create it
 * @param offsets the settings of {@code __consumer_offsets}
 * @param transactions the settings of {@code __transaction_state}
 * @param growsInternal whether these two start with fewer replicas while too few brokers are live, and gain them later
 */
public record TopicCreationConfig(
        int partitions,
        short replicationFactor,
        boolean autoCreate,
        boolean deletable,
        Internal offsets,
        Internal transactions,
        boolean growsInternal) {

    /** The key of {@link #growsInternal}. */
    public static final String GROW = "moldau.internal.topics.grow";

    /** With internal topics that grow. */
    public TopicCreationConfig(
            int partitions,
            short replicationFactor,
            boolean autoCreate,
            boolean deletable,
            Internal offsets,
            Internal transactions) {
        this(partitions, replicationFactor, autoCreate, deletable, offsets, transactions, true);
    }

    /**
     * The settings of an internal topic when it is created.
     *
     * @param maxReplicationFactor the replication factor, if enough brokers are live
     * @param minIsr its min.insync.replicas, if a partition has that many replicas
     */
    public record Internal(int partitions, int maxReplicationFactor, int minIsr, int segmentBytes) {}

    static TopicCreationConfig of(Settings settings) {
        return new TopicCreationConfig(
                settings.getInt("num.partitions"),
                (short) settings.getInt("default.replication.factor"),
                settings.getBoolean("auto.create.topics.enable"),
                settings.getBoolean("delete.topic.enable"),
                new Internal(
                        settings.getInt("offsets.topic.num.partitions"),
                        settings.getInt("offsets.topic.replication.factor"),
                        1,
                        settings.getInt("offsets.topic.segment.bytes")),
                new Internal(
                        settings.getInt("transaction.state.log.num.partitions"),
                        settings.getInt("transaction.state.log.replication.factor"),
                        settings.getInt("transaction.state.log.min.isr"),
                        settings.getInt("transaction.state.log.segment.bytes")),
                settings.isSet(GROW) ? settings.getBoolean(GROW) : !settings.isSet("zookeeper.connect"));
    }
}
