package io.moldau.cli.kafka;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The address of a KRaft controller. Moldau's controller is a broker, which answers like any other. */
final class ControllerOption {

    @Option(
            names = "--bootstrap-controller",
            paramLabel = "<host:port>",
            description = "The same as --bootstrap-server")
    private @Nullable String controller;

    /** Puts the address into the properties of a client, if there is one. */
    void addTo(Map<String, String> properties) {
        if (controller != null) {
            properties.put("bootstrap.servers", controller);
        }
    }
}
