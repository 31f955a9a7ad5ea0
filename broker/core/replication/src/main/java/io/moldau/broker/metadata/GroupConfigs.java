package io.moldau.broker.metadata;

import io.moldau.config.ConsumerProtocolConfig;
import io.moldau.config.GroupOverrides;
import io.moldau.config.Settings;
import io.moldau.config.ShareSettings;
import java.util.HashMap;
import java.util.Map;

/**
 * The settings in force for each share group and each group of the consumer protocol: its own over the broker's. Any thread may read;
 * changes arrive on the store's loop.
 */
public final class GroupConfigs {

    private record InForce(ConsumerProtocolConfig consumer, ShareSettings share) {}

    private final Settings broker;
    private final InForce defaults;

    /** What each different set of stored settings means, so that a change parses only its own. */
    private Map<Map<String, String>, InForce> parsed = Map.of();

    /** Replaced, never changed. */
    private volatile Map<String, InForce> byGroup = Map.of();

    /** @param broker as at its start: none of its keys for groups changes at run time */
    public GroupConfigs(Settings broker, NamedSettings stored) {
        this.broker = broker;
        this.defaults = parse(Map.of());
        stored.listen(this::onChange);
    }

    /** The settings of a group, known or not. One lookup; any thread. */
    public ConsumerProtocolConfig of(String groupId) {
        return byGroup.getOrDefault(groupId, defaults).consumer();
    }

    /** The settings of a share group, known or not. One lookup; any thread. */
    public ShareSettings share(String groupId) {
        return byGroup.getOrDefault(groupId, defaults).share();
    }

    private InForce parse(Map<String, String> own) {
        return new InForce(GroupOverrides.inForce(own, broker), GroupOverrides.ofShareGroup(own, broker));
    }

    private void onChange(Map<String, Map<String, String>> stored) {
        Map<Map<String, String>, InForce> known = new HashMap<>(parsed);
        Map<Map<String, String>, InForce> used = new HashMap<>();
        Map<String, InForce> next = new HashMap<>();
        stored.forEach((groupId, settings) -> {
            InForce config = known.computeIfAbsent(settings, this::parse);
            used.put(settings, config);
            next.put(groupId, config);
        });
        parsed = used;
        byGroup = next;
    }
}
