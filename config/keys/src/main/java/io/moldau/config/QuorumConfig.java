package io.moldau.config;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The Raft quorum that keeps the cluster's metadata in place of ZooKeeper.
 *
 * @param voters the inter-broker listeners of the voters, by broker id, or by a negative number where the setting
 *     leaves the id open; empty without a quorum
 * @param sessionTimeoutMs the quorum removes a broker that sent no heartbeat for this long
 * @param connectionTimeoutMs how long a starting broker waits for a leader
 * @param snapshotEntries the entries of the log from one snapshot to the next, at most
 */
public record QuorumConfig(
        Map<Integer, HostPort> voters, int sessionTimeoutMs, int connectionTimeoutMs, int snapshotEntries) {
    static final String VOTERS = "quorum.voters";

    /** Above the leader's largest request to a voter: sixteen entries of a megabyte. */
    private static final int SAFE_REQUEST_BYTES = 32 * 1024 * 1024;

    private static final Pattern VOTER = Pattern.compile("(\\d{1,10}|\\?)@(.*)");

    /** Whether the broker takes part in a quorum. */
    public boolean enabled() {
        return !voters.isEmpty();
    }

    static QuorumConfig of(Settings settings, NetworkConfig network, ConfigValidation validation) {
        Map<Integer, HostPort> voters = new TreeMap<>();
        for (String text : settings.getList(VOTERS)) {
            Matcher voter = VOTER.matcher(text);
            HostPort address = voter.matches() ? HostPort.parse(voter.group(2)).orElse(null) : null;
            long id = address == null || voter.group(1).equals("?")
                    ? -1L - voters.size()
                    : Long.parseLong(voter.group(1));
            if (address == null || id > Integer.MAX_VALUE) {
                validation.problem(VOTERS + "=" + text + ": must be id@host:port");
            } else if (voters.containsValue(address) || voters.put((int) id, address) != null) {
                validation.problem(VOTERS + "=" + text + ": another voter has the same id or address");
            }
        }
        QuorumListener.check(settings, network, validation);
        if (!voters.isEmpty()) {
            requireWhatTheStoreWouldTell(settings, network, validation);
            if (network.maxRequestBytes() < SAFE_REQUEST_BYTES) {
                validation.warning("socket.request.max.bytes is below " + SAFE_REQUEST_BYTES
                        + ": this broker may refuse the entries of the quorum, and never catch up");
            }
        }
        return new QuorumConfig(
                Collections.unmodifiableMap(voters),
                settings.getInt("moldau.quorum.session.timeout.ms"),
                settings.getInt("moldau.quorum.connection.timeout.ms"),
                settings.getInt("moldau.quorum.snapshot.entries"));
    }

    private static void requireWhatTheStoreWouldTell(
            Settings settings, NetworkConfig network, ConfigValidation validation) {
        if (settings.getInt("broker.id") < 0) {
            validation.problem(VOTERS + ": needs broker.id");
        }
        if (network.interBroker().stream().anyMatch(listener -> listener.port() == 0)) {
            validation.problem(VOTERS + ": needs a port other than 0 for listener " + network.interBrokerListener());
        }
        if (!settings.getString("authorizer.class.name").isEmpty()
                && settings.getString(AuthorizerConfig.SUPER_USERS).isBlank()) {
            validation.problem(VOTERS
                    + ": needs the principals of the brokers in super.users, because the ACLs are in the quorum");
        }
    }
}
