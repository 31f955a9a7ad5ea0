package io.moldau.broker.metadata;

import io.moldau.config.ConsumerProtocolConfig;
import io.moldau.config.GroupOverrides;
import io.moldau.config.Settings;
import java.util.HashMap;
import java.util.Map;

/**
 * The settings in force for each group of the consumer protocol: its own over the broker's. Any thread may read;
 * changes arrive on the store's loop.
 */
public final class GroupConfigs {

    private final Settings broker;
    private final ConsumerProtocolConfig defaults;

    /** What each different set of stored settings means, so that a change parses only its own. */
    private Map<Map<String, String>, ConsumerProtocolConfig> parsed = Map.of();

    /** Replaced, never changed. */
    private volatile Map<String, ConsumerProtocolConfig> byGroup = Map.of();

    /** @param broker as at its start: none of its keys for groups changes at run time */
    public GroupConfigs(Settings broker, NamedSettings stored) {
        this.broker = broker;
        this.defaults = ConsumerProtocolConfig.of(broker);
        stored.listen(this::onChange);
    }

    /** The settings of a group, known or not. One lookup; any thread. */
    public ConsumerProtocolConfig of(String groupId) {
        return byGroup.getOrDefault(groupId, defaults);
    }

    private void onChange(Map<String, Map<String, String>> stored) {
        Map<Map<String, String>, ConsumerProtocolConfig> known = new HashMap<>(parsed);
        Map<Map<String, String>, ConsumerProtocolConfig> used = new HashMap<>();
        Map<String, ConsumerProtocolConfig> next = new HashMap<>();
        stored.forEach((groupId, settings) -> {
            ConsumerProtocolConfig config = known.computeIfAbsent(settings, own -> GroupOverrides.inForce(own, broker));
            used.put(settings, config);
            next.put(groupId, config);
        });
        parsed = used;
        byGroup = next;
    }
}
