package io.moldau.config;

/**
 * The record formats of a topic, and how far its broker looks into batches. Immutable.
 *
 * @param stored the format that a leader writes: 0, 1 or 2
 * @param convertsDown whether consumers that know only an older format get converted records
 * @param verifiesCompressed whether a leader decompresses each produced batch to validate its records
 */
public record RecordFormats(byte stored, boolean convertsDown, boolean verifiesCompressed) {
    private static final byte NEWEST = 2;

    /** Parses settings, so the caller keeps the result. */
    public static RecordFormats of(TopicConfig topic) {
        Settings settings = topic.settings();
        Settings broker = settings.broker();
        // From protocol version 3.0 on, Kafka ignores the topic's format (KIP-724).
        String protocol = broker.getString("inter.broker.protocol.version");
        boolean obeyed = protocol.indexOf('.') == 1 && protocol.charAt(0) < '3';
        return new RecordFormats(
                obeyed ? formatOf(settings.getString("message.format.version")) : NEWEST,
                settings.getBoolean("message.downconversion.enable"),
                broker.getBoolean("moldau.log.verify.compressed"));
    }

    private static byte formatOf(String release) {
        if (release.matches("0\\.[89]([.-].*)?")) {
            return 0;
        }
        return release.matches("0\\.10([.-].*)?") ? 1 : NEWEST;
    }

    /** Whether leaders write format 0 or 1, which have neither leader epochs nor producer ids. */
    public boolean storesLegacy() {
        return stored < NEWEST;
    }
}
