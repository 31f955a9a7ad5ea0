package io.moldau.broker.api.topics;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.OneBroker;
import io.moldau.broker.api.ServedHandlers;
import io.moldau.config.QuotaType;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.CreatePartitionsRequest;
import io.moldau.protocol.message.CreatePartitionsRequest.CreatePartitionsTopic;
import io.moldau.protocol.message.CreateTopicsRequest;
import io.moldau.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.moldau.protocol.message.DeleteTopicsRequest;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A quota of one partition per second, with a burst of eleven (KIP-599). */
class ControllerMutationsTest {

    private final OneBroker broker = new OneBroker();
    private final ServedHandlers served = new ServedHandlers(
                    broker.scheduler,
                    new CreateTopicsHandler(broker.controller, broker.currentConfig, broker.metadata),
                    new CreatePartitionsHandler(broker.controller, broker.metadata),
                    new DeleteTopicsHandler(
                            broker.controller, broker.loop, broker.metadata, broker.config.topicCreation()))
            .withQuota(QuotaType.CONTROLLER_MUTATION, 1);

    private static CreateTopicsRequest.Builder topics(String... names) {
        return CreateTopicsRequest.builder()
                .topics(Stream.of(names)
                        .map(name -> CreatableTopic.builder()
                                .name(name)
                                .numPartitions(13)
                                .replicationFactor((short) 1)
                                .build())
                        .toList());
    }

    /** The errors and the delay of the response; returns when the delay is over. */
    private String ask(ApiMessage request, int version) {
        ApiMessage response = served.ask(request, version, ApiMessage.class).response();
        Set<ErrorCode> errors = EnumSet.noneOf(ErrorCode.class);
        response.errorCodes(code -> errors.add(ErrorCode.of((short) code)));
        errors.remove(ErrorCode.NONE);
        broker.scheduler.advance(response.throttleTimeMs());
        return errors + " " + response.throttleTimeMs();
    }

    @Test
    void newClientsAreRefusedAboveTheQuota() {
        assertThat(ask(topics("a", "b").build(), 6)).isEqualTo("[THROTTLING_QUOTA_EXCEEDED] 2000");
        assertThat(broker.metadata.image().topics()).containsOnlyKeys("a");
        assertThat(ask(new CreatePartitionsRequest(List.of(new CreatePartitionsTopic("a", 16, null)), 1_000, false), 3))
                .isEqualTo("[] 3000");
        assertThat(ask(
                        DeleteTopicsRequest.builder()
                                .topicNames(List.of("a"))
                                .timeoutMs(1_000)
                                .build(),
                        5))
                .isEqualTo("[] 16000");
    }

    @Test
    void oldClientsAreOnlyDelayed() {
        assertThat(ask(topics("a", "b").build(), 5)).isEqualTo("[] 15000");
    }

    @Test
    void whatChangesNothingCostsNothing() {
        assertThat(ask(topics("a", "b").validateOnly(true).build(), 6)).isEqualTo("[] 0");
        assertThat(ask(topics("no name").build(), 6)).isEqualTo("[INVALID_TOPIC_EXCEPTION] 0");
    }
}
