package io.moldau.cli.kafka;

import io.moldau.cli.common.ClusterOptions;
import io.moldau.cli.common.Console;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The broker's address, under the current and the deprecated option name of Kafka's tools. */
final class ServerOption {

    @Option(
            names = "--bootstrap-server",
            paramLabel = "<host:port>",
            description = "Bootstrap servers, separated by commas (default: $MOLDAU_BOOTSTRAP or localhost:9092)")
    private @Nullable String server;

    @Option(names = "--broker-list", paramLabel = "<host:port>", description = "Old name of --bootstrap-server")
    private @Nullable String formerServer;

    private @Nullable String address() {
        return server == null ? formerServer : server;
    }

    /**
     * Adds the address to the properties of a client; the default is $MOLDAU_BOOTSTRAP, then localhost.
     */
    void addTo(Map<String, String> properties, Console console) {
        String address = address();
        properties.put("bootstrap.servers", address == null ? new ClusterOptions().bootstrap(console) : address);
    }

    /** Passes the address on to another command, if there is one. */
    void addTo(List<String> arguments) {
        String address = address();
        if (address != null) {
            arguments.addAll(List.of("--bootstrap-server", address));
        }
    }
}
