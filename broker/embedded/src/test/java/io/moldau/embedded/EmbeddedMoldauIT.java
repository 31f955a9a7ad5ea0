package io.moldau.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

@EmbeddedMoldau(brokers = 2, topics = "orders", partitions = 2)
class EmbeddedMoldauIT {

    private static final List<EmbeddedCluster> OF_METHODS = new ArrayList<>();

    private final EmbeddedCluster ofClass;

    EmbeddedMoldauIT(EmbeddedCluster cluster) {
        this.ofClass = cluster;
    }

    @AfterAll
    static void theClusterOfAMethodEndsWithIt() {
        OF_METHODS.forEach(cluster -> assertThatThrownBy(() -> cluster.stop(0)).hasMessage("the cluster is closed"));
    }

    @Test
    void aMethodGetsTheClusterOfItsClass(EmbeddedCluster cluster) {
        assertThat(cluster).isSameAs(ofClass);
        assertThat(List.of(cluster.leader("orders", 0), cluster.leader("orders", 1)))
                .containsExactlyInAnyOrder(0, 1);
    }

    @Test
    @EmbeddedMoldau(security = Security.SASL_PLAINTEXT, users = "bob=a=b", settings = "num.partitions = 3")
    void aMethodMayHaveItsOwn(EmbeddedCluster cluster) throws Exception {
        OF_METHODS.add(cluster);
        Clients.write(cluster.clientProperties("bob"), "created", "by bob");

        assertThat(cluster.leader("created", 2)).isZero();
    }

    @Nested
    class Inner {
        @Test
        void sharesTheClusterOfItsOuterClass(EmbeddedCluster cluster) {
            assertThat(cluster).isSameAs(ofClass);
        }
    }
}
