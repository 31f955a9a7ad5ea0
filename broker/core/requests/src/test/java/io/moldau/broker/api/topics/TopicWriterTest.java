package io.moldau.broker.api.topics;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.OneBroker;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.controller.policy.NewTopic;
import io.moldau.controller.store.StoreFixture;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Auto-creation on a broker with an authorizer. No controller watches this store. */
class TopicWriterTest extends StoreFixture {

    private final MetadataImage image = new OneBroker(Map.of()).metadata.image();

    private void create(String name) {
        new TopicWriter(store, loop, new Random(1))
                .create("broker", new NewTopic(name, 1, 1, Map.of(), Map.of()), image, (error, message) -> {});
        scheduler.runReady();
    }

    @Test
    void aTopicIsNotCreatedWhileItsNameIsMarkedForDeletion() {
        write(other, StoreOp.create(StorePaths.deletion("t"), StoreOp.NO_DATA));
        create("t");
        assertThat(tree.paths()).doesNotContain(StorePaths.topic("t"));

        write(other, new StoreOp.Delete(StorePaths.deletion("t"), StoreOp.ANY_VERSION));
        create("t");
        assertThat(tree.paths()).contains(StorePaths.topic("t"));
    }
}
