package io.moldau.config.file;

import io.moldau.config.ConfigException;
import java.util.Map;
import java.util.Set;

/** Runs the config providers that are not built in. */
@FunctionalInterface
public interface ForeignProviders {

    /** For a process that loads no plug-ins. */
    ForeignProviders NONE = question -> {
        throw new ConfigException(question.key() + "=" + question.className()
                + ": this process has only Kafka's FileConfigProvider, DirectoryConfigProvider "
                + "and EnvVarConfigProvider");
    };

    /**
     * All variables that name one provider.
     *
     * @param key the setting that names its class
     * @param parameters its settings, without their prefix
     * @param keysByPath with an empty path for the variables that have none
     * @param timeoutMs the value of {@code moldau.plugin.timeout.ms}
     */
    record Question(
            String key,
            String className,
            Map<String, String> parameters,
            Map<String, Set<String>> keysByPath,
            int timeoutMs) {

        /** Without the parameters, which may be secret. */
        @Override
        public String toString() {
            return key + "=" + className;
        }
    }

    /**
     * Creates the provider, asks it once for each path, and closes it. Blocks for a bounded time.
     *
     * @return by path, the values that it has
     * @throws ConfigException that names the key and the class, if the provider is missing, throws or hangs
     */
    Map<String, Map<String, String>> ask(Question question);
}
