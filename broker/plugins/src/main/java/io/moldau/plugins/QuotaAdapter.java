package io.moldau.plugins;

import io.moldau.config.BrokerConfig;
import io.moldau.config.PluginConfig;
import org.apache.kafka.server.quota.ClientQuotaCallback;

/** Runs a {@link ClientQuotaCallback}. */
final class QuotaAdapter implements Adapter {

    @Override
    public void configure(PluginHost host, int brokerId, String clusterId, BrokerConfig config) {
        PluginConfig.of(config.settings()).single("client.quota.callback.class").ifPresent(named -> {
            ClientQuotaCallback callback = host.configured(named, ClientQuotaCallback.class, config);
            host.reconfigurable(callback, null);
            host.offer(
                    named.key(),
                    named.className(),
                    new KafkaQuotas(callback, clusterId, config.network().interBrokerListener()));
        });
    }
}
