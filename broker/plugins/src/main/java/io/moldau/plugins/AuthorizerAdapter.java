package io.moldau.plugins;

import io.moldau.config.AuthorizerConfig;
import io.moldau.config.BrokerConfig;
import io.moldau.config.Endpoint;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;

/** Creates and starts the class in {@code authorizer.class.name}. */
final class AuthorizerAdapter implements Adapter {

    private static final String KEY = AuthorizerConfig.CLASS;

    record ServerInfo(
            ClusterResource clusterResource,
            int brokerId,
            List<org.apache.kafka.common.Endpoint> endpoints,
            org.apache.kafka.common.Endpoint interBrokerEndpoint,
            List<String> earlyStartListeners)
            implements AuthorizerServerInfo {}

    private volatile Consumer<List<Endpoint>> start = advertised -> {};

    @Override
    public void configure(PluginHost host, int brokerId, String clusterId, BrokerConfig config) {
        String name = config.authorizer().plugin();
        if (name == null) {
            return;
        }
        Authorizer authorizer = host.create(KEY, name, Authorizer.class);
        host.run(KEY, name, "configure", () -> authorizer.configure(host.originals(config)));
        host.reconfigurable(authorizer, null);
        KafkaAuthorizer port = new KafkaAuthorizer(authorizer);
        host.offer(KEY, name, port);
        start = advertised -> {
            AuthorizerServerInfo info = info(brokerId, clusterId, config, advertised);
            host.run(KEY, name, "start", () -> port.start(info));
        };
    }

    @Override
    public void start(List<Endpoint> advertised) {
        start.accept(advertised);
    }

    private static AuthorizerServerInfo info(
            int brokerId, String clusterId, BrokerConfig config, List<Endpoint> advertised) {
        List<org.apache.kafka.common.Endpoint> endpoints = advertised.stream()
                .map(each -> new org.apache.kafka.common.Endpoint(
                        each.listener(),
                        SecurityProtocol.forName(each.security().name()),
                        each.host(),
                        each.port()))
                .toList();
        String interBroker = config.network().interBrokerListener();
        return new ServerInfo(
                new ClusterResource(clusterId),
                brokerId,
                endpoints,
                endpoints.stream()
                        .filter(each -> each.listenerName().orElseThrow().equals(interBroker))
                        .findFirst()
                        .orElseThrow(),
                List.of());
    }
}
