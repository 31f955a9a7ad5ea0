package io.moldau.controller.cluster;

import java.util.Optional;

/**
 * The owner of dynamic settings.
 *
 * @param name of the topic, broker, client, user or address; {@link #DEFAULT_NAME} for the settings of all of a kind
 */
public record ConfigEntity(Kind kind, String name) {

    /** The name of the entity whose settings apply to all of its kind. */
    public static final String DEFAULT_NAME = "<default>";

    /** The kinds of entities, named as their paths are. */
    public enum Kind {
        TOPICS("topics"),
        BROKERS("brokers"),
        CLIENTS("clients"),
        USERS("users"),
        IPS("ips");

        private final String path;

        Kind(String path) {
            this.path = path;
        }

        /** The kind's name in paths and notifications. */
        public String path() {
            return path;
        }

        /** Whether entities of this kind hold the quotas or credentials of clients. */
        public boolean isOfClients() {
            return this != TOPICS && this != BROKERS;
        }
    }

    public static ConfigEntity topic(String name) {
        return new ConfigEntity(Kind.TOPICS, name);
    }

    public static ConfigEntity broker(int id) {
        return new ConfigEntity(Kind.BROKERS, Integer.toString(id));
    }

    /** The cluster-wide defaults for brokers. */
    public static ConfigEntity defaultBroker() {
        return new ConfigEntity(Kind.BROKERS, DEFAULT_NAME);
    }

    /** The credentials and quotas of the user with this name, which is not encoded yet. */
    public static ConfigEntity user(String name) {
        return new ConfigEntity(Kind.USERS, StoredNames.encode(name));
    }

    /** The decoded name if this is one user; empty for the default user, a client id of a user, and other kinds. */
    public Optional<String> userName() {
        return kind == Kind.USERS && !name.contains("/")
                ? Optional.ofNullable(StoredNames.decode(name))
                : Optional.empty();
    }

    /** The entity's name in change notifications, for example {@code topics/orders}. */
    public String path() {
        return kind.path() + "/" + name;
    }

    /** An enum's own hash differs in each JVM, and so would the order of the entities in a simulation. */
    @Override
    public int hashCode() {
        return 31 * name.hashCode() + kind.path().hashCode();
    }
}
