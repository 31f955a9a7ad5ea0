package io.moldau.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

@SpringJUnitConfig(SpringClustersIT.Application.class)
@DirtiesContext
@EmbeddedMoldau(topics = "orders")
class SpringClustersIT {

    static class Application {}

    @Test
    void theContextHasTheClusterAndItsAddress(
            EmbeddedCluster cluster,
            @Autowired EmbeddedCluster bean,
            @Value("${spring.kafka.bootstrap-servers}") String servers) {
        assertThat(cluster).isSameAs(bean);
        assertThat(servers).isEqualTo(cluster.bootstrapServers());
        assertThat(cluster.leader("orders", 0)).isZero();
    }
}
