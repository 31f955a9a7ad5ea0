package io.moldau.embedded;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Brokers inside this JVM, for a test. They listen on localhost, and keep their logs in a temporary directory. Their ids
 * count from 0.
 *
 * <pre>{@code
 * try (EmbeddedCluster cluster = EmbeddedCluster.builder().brokers(3).topic("orders", 6).start()) {
 *     Map<String, Object> properties = cluster.clientProperties();
 *     cluster.kill(cluster.leader("orders", 0));
 * }
 * }</pre>
 *
 * <p>Any thread may call any method; calls that change the cluster run one after the other. Each returns when the running
 * brokers know its result, and throws {@link IllegalStateException} with the cause if that fails or takes a minute.
 */
public interface EmbeddedCluster extends AutoCloseable {

    /** The super user of a cluster with SASL. */
    String ADMIN = "admin";

    /** Begins the description of a cluster: one broker on a free port, without topics or security. */
    static Builder builder() {
        return new Builder();
    }

    /** The value of a client's {@code bootstrap.servers}: all brokers, running or not. It never changes. */
    String bootstrapServers();

    /** The properties with which a Java client connects; with SASL, as {@link #ADMIN}. A new map. */
    Map<String, Object> clientProperties();

    /**
     * The properties with which a Java client connects as a user. A new map.
     *
     * @throws IllegalArgumentException unless {@link Builder#user} has named this user
     */
    Map<String, Object> clientProperties(String user);

    /** Creates a topic with the default settings. */
    default void createTopic(String name, int partitions) {
        createTopic(name, partitions, Map.of());
    }

    /** Creates a topic with {@code default.replication.factor} replicas: one on each running broker, up to three. */
    void createTopic(String name, int partitions, Map<String, String> settings);

    /**
     * The id of the broker that leads a partition, or −1 if none does.
     *
     * @throws IllegalArgumentException if there is no such partition
     */
    int leader(String topic, int partition);

    /** Stops a broker cleanly: it hands its partitions over first. Does nothing if it is not running. */
    void stop(int broker);

    /** Ends a broker as {@code kill -9} would: its connections break, and its files stay as they are. */
    void kill(int broker);

    /** Starts a broker on its port and its files, after a {@link #stop} if it runs. Returns when it is in sync. */
    void restart(int broker);

    /**
     * Ends all brokers and their threads, and deletes their files. May be called again.
     *
     * @throws IllegalStateException if a broker has ended by itself, as after a defect or with a full disk
     */
    @Override
    void close();

    /** A topic that exists from the start. */
    record Topic(String name, int partitions, Map<String, String> settings) {}

    /**
     * What a {@link Builder} has collected.
     *
     * @param ports one for each broker; 0 for any that is free
     * @param passwords by user
     */
    record Plan(
            List<Integer> ports,
            List<Topic> topics,
            Security security,
            Map<String, String> passwords,
            Map<String, String> settings) {}

    /** Describes a cluster. For one thread; it may start several clusters. */
    final class Builder {
        private static final int MAX_BROKERS = 32;
        private static final int HIGHEST_PORT = 65_535;

        private final List<Topic> topics = new ArrayList<>();
        private final Map<String, String> passwords = new LinkedHashMap<>();
        private final Map<String, String> settings = new LinkedHashMap<>();
        private int brokers;
        private List<Integer> ports = List.of();
        private Security security = Security.PLAINTEXT;

        private Builder() {}

        /** How many brokers, from 1 to 32. The default is the number of {@link #ports}, or 1. */
        public Builder brokers(int count) {
            require(count >= 1 && count <= MAX_BROKERS, count + " brokers: from 1 to " + MAX_BROKERS + " are possible");
            brokers = count;
            return this;
        }

        /** Fixed ports, one for each broker; 0 stands for any that is free. */
        public Builder ports(int... fixed) {
            for (int port : fixed) {
                require(port >= 0 && port <= HIGHEST_PORT, "there is no port " + port);
            }
            ports = Arrays.stream(fixed).boxed().toList();
            return this;
        }

        /** Adds a topic with the default settings. */
        public Builder topic(String name, int partitions) {
            return topic(name, partitions, Map.of());
        }

        /** Adds a topic with settings such as {@code cleanup.policy}. */
        public Builder topic(String name, int partitions, Map<String, String> topicSettings) {
            topics.add(new Topic(name, partitions, Map.copyOf(topicSettings)));
            return this;
        }

        /** How clients connect. */
        public Builder security(Security protocol) {
            security = protocol;
            return this;
        }

        /**
         * Adds a user for SASL, with a name of letters, digits and underscores. To restrict users with ACLs, set {@code
         * authorizer.class.name} to {@code kafka.security.authorizer.AclAuthorizer}.
         */
        public Builder user(String name, String password) {
            require(name.matches("\\w+"), "the user " + name + " needs a name of letters, digits and underscores");
            require(!password.isEmpty(), "the user " + name + " needs a password");
            passwords.put(name, password);
            return this;
        }

        /** Sets a key of {@code server.properties} on every broker. The cluster chooses ids, listeners and directories. */
        public Builder setting(String key, String value) {
            settings.put(key, value);
            return this;
        }

        /**
         * Starts the brokers, and returns when they serve all topics. A failure leaves nothing behind.
         *
         * @throws IllegalArgumentException if the description contradicts itself
         * @throws IllegalStateException if a port is taken, or a setting or a topic is invalid
         */
        public EmbeddedCluster start() {
            int count = brokers == 0 ? Math.max(1, ports.size()) : brokers;
            require(ports.isEmpty() || ports.size() == count, count + " brokers need as many ports, not " + ports);
            require(
                    passwords.isEmpty() || security.hasSasl(),
                    "users need SASL_PLAINTEXT or SASL_SSL, not " + security);
            List<Integer> all = new ArrayList<>(ports);
            while (all.size() < count) {
                all.add(0);
            }
            return RuntimeLoader.start(new Plan(
                    List.copyOf(all), List.copyOf(topics), security, Map.copyOf(passwords), Map.copyOf(settings)));
        }

        private static void require(boolean holds, String problem) {
            if (!holds) {
                throw new IllegalArgumentException(problem);
            }
        }
    }
}
