package io.moldau.compat;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/** The release of the kafka-clients on the class path. Their own class for that has another name from 4.4 on. */
final class ClientVersion {

    private ClientVersion() {}

    static String get() {
        try (InputStream in = ClientVersion.class.getResourceAsStream("/kafka/kafka-version.properties")) {
            Properties properties = new Properties();
            properties.load(in);
            return properties.getProperty("version");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
