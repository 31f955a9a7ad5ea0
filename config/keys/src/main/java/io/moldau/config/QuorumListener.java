package io.moldau.config;

import java.util.Map;
import java.util.Objects;

/** The settings that give the quorum another listener than the inter-broker one, which carries the records. */
public final class QuorumListener {
    /** The key of the listener as it is bound. */
    public static final String BOUND = "moldau.quorum.listener";

    /** The key of the listener as others reach it. */
    public static final String ADVERTISED = "moldau.quorum.advertised.listener";

    /** The key that leaves a process nothing but its part in the quorum. */
    public static final String ONLY = "moldau.quorum.only";

    private static final String MECHANISM = "sasl.mechanism.controller.protocol";

    private QuorumListener() {}

    /** A broker's static configuration as its part in the quorum sees it: with the quorum's listener between brokers. */
    public static BrokerConfig viewOf(BrokerConfig config) {
        String bound = config.settings().findString(BOUND);
        if (bound == null) {
            return config;
        }
        Map<String, String> view = config.settings().written();
        view.put("listeners", bound);
        view.put("advertised.listeners", view.getOrDefault(ADVERTISED, bound));
        view.put("inter.broker.listener.name", bound.substring(0, bound.indexOf(':')));
        view.remove("security.inter.broker.protocol");
        if (view.containsKey(MECHANISM)) {
            view.put("sasl.mechanism.inter.broker.protocol", view.get(MECHANISM));
        }
        // What the view lacks, such as the listeners that other keys name, is no problem of the settings.
        return BrokerConfig.of(Settings.of(KeyTable.broker(), view), new ConfigValidation());
    }

    static void check(Settings settings, NetworkConfig network, ConfigValidation validation) {
        boolean hasQuorum = !settings.getList(QuorumConfig.VOTERS).isEmpty();
        if (settings.getBoolean(ONLY) && (!hasQuorum || settings.isSet("zookeeper.connect"))) {
            validation.problem(ONLY + ": needs quorum.voters, and no zookeeper.connect");
        }
        String text = settings.findString(BOUND);
        if (text == null) {
            return;
        }
        ListenerParser parser = new ListenerParser(settings, validation);
        Endpoint bound = parser.endpoint(BOUND, text);
        Endpoint advertised = bound == null
                ? null
                : parser.endpoint(ADVERTISED, Objects.requireNonNullElse(settings.findString(ADVERTISED), text));
        if (bound == null || advertised == null) {
            return;
        }
        String name = bound.listener();
        if (!advertised.listener().equals(name) || ListenerParser.ANY_ADDRESS.contains(advertised.host())) {
            validation.problem(
                    ADVERTISED + "=" + advertised + ": must be " + name + "://host:port with a host that others reach");
        }
        if (network.listeners().stream().anyMatch(each -> each.listener().equals(name))
                && !(network.listeners().contains(bound) && network.isBetweenBrokers(name) && bound.port() != 0)) {
            validation.problem(BOUND + "=" + text
                    + ": must have a name that listeners lacks, or equal the listener of control.plane.listener.name");
        }
        String own = settings.getInt("broker.id") + "@";
        if (bound.port() == 0
                && settings.getList(QuorumConfig.VOTERS).stream().anyMatch(voter -> voter.startsWith(own))) {
            validation.problem(BOUND + "=" + text + ": a voter needs a port other than 0");
        }
    }
}
