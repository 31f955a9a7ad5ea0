package io.moldau.protocol.generator;

import java.util.Locale;
import java.util.Set;

/**
 * One API: a request and its response, which share their versions.
 *
 * @param betweenBrokersFrom the first version that brokers send to each other; beyond the last version if there is none
 * @param newerFrom the first version that neither Kafka 3.9 nor Moldau 0.4.0 has; beyond the last version if the
 *     schema names none
 * @param withheldFrom likewise, the first version that is not offered beside older brokers although it is not newer
 */
public record Api(
        int key,
        String name,
        int betweenBrokersFrom,
        int newerFrom,
        int withheldFrom,
        Set<Trait> traits,
        MessageSchema request,
        MessageSchema response) {

    public Versions versions() {
        return request.versions();
    }

    /** The first version with compact lengths and tagged fields; beyond the last version if there is none. */
    public int flexibleFrom() {
        return request.flexibleFrom();
    }

    /** The name as a Java constant: {@code LEADER_AND_ISR}. */
    String constant() {
        return name.replaceAll("(?<=[a-z])(?=[A-Z])", "_").toUpperCase(Locale.ROOT);
    }
}
