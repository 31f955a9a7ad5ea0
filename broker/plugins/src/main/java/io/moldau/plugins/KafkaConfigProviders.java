package io.moldau.plugins;

import io.moldau.config.BrokerConfig;
import io.moldau.config.PluginConfig;
import io.moldau.config.file.ForeignProviders;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.provider.ConfigProvider;

/** Asks config providers, before there is a broker or a client. The process creates it by reflection. */
public final class KafkaConfigProviders implements ForeignProviders {

    /** Loads no provider yet. */
    public KafkaConfigProviders() {}

    @Override
    public Map<String, Map<String, String>> ask(Question question) {
        String key = question.key();
        String className = question.className();
        PluginHost host = new PluginHost();
        Map<String, String> settings = new HashMap<>(Map.of(PluginConfig.TIMEOUT, "" + question.timeoutMs()));
        // The host hides the secrets of its settings in what a plug-in throws.
        question.parameters().forEach((name, value) -> settings.put("config.providers.param." + name, value));
        host.use(BrokerConfig.of(settings));
        ConfigProvider provider = host.create(key, className, ConfigProvider.class);
        try {
            host.run(key, className, "configure", () -> provider.configure(new HashMap<>(question.parameters())));
            Map<String, Map<String, String>> values = new HashMap<>();
            question.keysByPath()
                    .forEach((path, keys) -> values.put(
                            path, host.call(key, className, "get('" + path + "')", () -> get(provider, path, keys))));
            return values;
        } finally {
            host.release(provider);
        }
    }

    /** Copies the answer, whose map is the provider's code as well. */
    private static Map<String, String> get(ConfigProvider provider, String path, Set<String> keys) {
        return new HashMap<>(provider.get(path, new HashSet<>(keys)).data());
    }
}
