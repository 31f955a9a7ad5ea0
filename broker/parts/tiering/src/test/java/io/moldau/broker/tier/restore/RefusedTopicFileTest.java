package io.moldau.broker.tier.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.config.BrokerConfig;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;
import org.pcollections.IntTreePMap;

class RefusedTopicFileTest {
    private static final Uuid ID = new Uuid(1, 1);

    @Test
    void aWriteThatTheStoreKeepsRefusingFailsSoThatItsCallerPauses() {
        AtomicInteger writes = new AtomicInteger();
        ObjectStore refusing = fake(ObjectStore.class, (store, method, arguments) -> {
            assertThat(writes.addAndGet(method.getName().equals("putIf") ? 1 : 0))
                    .isLessThan(10);
            return CompletableFuture.completedFuture(null);
        });
        Loop atOnce = fake(Loop.class, (loop, method, arguments) -> {
            ((Runnable) arguments[0]).run();
            return null;
        });
        var partition = new PartitionMetadata(0, 1, 0, List.of(1), List.of(1), List.of());
        var image = new MetadataImage(
                1,
                IntTreePMap.empty(),
                HashTreePMap.singleton("t", new TopicMetadata("t", ID, IntTreePMap.singleton(0, partition))),
                HashTreePMap.singleton(ID, "t"),
                true);
        var files = new TopicFiles("cluster", () -> image, name -> TopicConfig.of(Map.of(), BrokerConfig.of(Map.of())));

        assertThatThrownBy(files.write(new Bucket(refusing, atOnce), ID, true)::join)
                .hasMessageContaining("keeps refusing a conditional write");
    }

    private static <T> T fake(Class<T> type, InvocationHandler behaviour) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, behaviour));
    }
}
