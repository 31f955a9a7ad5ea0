package io.moldau.broker.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.controller.store.ProducerIdBlock;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.AllocateProducerIdsResponse;
import io.moldau.sim.store.SimStore;
import io.moldau.sim.store.SimZooKeeper;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProducerIdRequestsTest {
    private final ControlFixture broker = new ControlFixture();
    private final SimStore store = new SimZooKeeper(broker.scheduler).connect(broker.loop);
    private final ProducerIdRequests requests =
            new ProducerIdRequests(ControlFixture.BROKER, broker.metadata::brokerEpoch, broker.link, store);
    private final List<ProducerIdBlock> blocks = new ArrayList<>();

    private void allocate() {
        broker.loop.call(() -> requests.allocate(block -> blocks.add(block.value())));
        broker.scheduler.runReady();
    }

    @Test
    void blocksComeFromTheStoreWhileTheControllerAllocatesNone() {
        broker.loop.call(() -> store.start(event -> {}));
        broker.three.on(
                ApiKey.ALLOCATE_PRODUCER_IDS,
                (request, header) -> AllocateProducerIdsResponse.builder()
                        .producerIdStart(5_000)
                        .producerIdLen(1_000)
                        .build());
        broker.elect(2);
        allocate();
        allocate();
        broker.elect(3);
        allocate();
        assertThat(blocks).extracting(ProducerIdBlock::firstId).containsExactly(0L, 1_000L, 5_000L);
    }
}
