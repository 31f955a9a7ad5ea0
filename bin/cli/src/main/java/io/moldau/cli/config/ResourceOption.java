package io.moldau.cli.config;

import io.moldau.admin.ConfigResource;
import io.moldau.cli.common.Failure;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/** The options that choose whose configuration a command is about. */
final class ResourceOption {

    @ArgGroup
    private @Nullable Choice choice;

    private static final class Choice {
        @Option(
                names = {"-t", "--topic"},
                paramLabel = "<topic>",
                description = "The configuration of this topic")
        private @Nullable String topic;

        @Option(
                names = "--group",
                paramLabel = "<group>",
                description = "The configuration of this share group, or group of the consumer protocol")
        private @Nullable String group;

        @Option(
                names = "--subscription",
                paramLabel = "<name>",
                description = "The configuration of this subscription to the metrics of clients")
        private @Nullable String subscription;

        @Option(names = "--broker", paramLabel = "<id>", description = "The configuration of this broker")
        private @Nullable Integer broker;

        @Option(
                names = "--broker-defaults",
                description = "The dynamic settings of all brokers that have none of their own")
        private boolean defaults;
    }

    /** The chosen resource; empty if none of the options is given. */
    Optional<ConfigResource> find() {
        if (choice == null) {
            return Optional.empty();
        } else if (choice.topic != null) {
            return Optional.of(ConfigResource.topic(choice.topic));
        } else if (choice.group != null) {
            return Optional.of(ConfigResource.group(choice.group));
        } else if (choice.subscription != null) {
            return Optional.of(ConfigResource.subscription(choice.subscription));
        }
        return Optional.of(
                choice.defaults || choice.broker == null
                        ? ConfigResource.BROKER_DEFAULTS
                        : ConfigResource.broker(choice.broker));
    }

    /**
     * The chosen resource.
     *
     * @throws Failure if none of the options is given
     */
    ConfigResource get() {
        return find().orElseThrow(
                        () -> new Failure(
                                "name a topic or a broker: --topic <topic>, --broker <id> or --broker-defaults; or --group <group>, or --subscription <name>"));
    }
}
