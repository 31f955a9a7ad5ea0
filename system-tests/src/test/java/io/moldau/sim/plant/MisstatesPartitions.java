package io.moldau.sim.plant;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.LeaderAndIsrRequest;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrTopicState;
import java.util.function.IntFunction;

/** The controller sends a wrong field of each partition's state. */
public final class MisstatesPartitions extends FrameEditor {
    private final String field;
    private final IntFunction<Object> value;

    /**
     * Replaces a field in LeaderAndIsr.
     *
     * @param value of the field, by the id of the receiving broker
     */
    public MisstatesPartitions(String field, IntFunction<Object> value) {
        super(ApiKey.LEADER_AND_ISR);
        this.field = field;
        this.value = value;
    }

    @Override
    ApiMessage editRequest(String from, String to, ApiMessage request) {
        Object wrong = value.apply(Integer.parseInt(to.substring(1)));
        LeaderAndIsrRequest states = (LeaderAndIsrRequest) request;
        return Rows.with(
                states,
                "topicStates",
                states.topicStates().stream().map(topic -> edit(topic, wrong)).toList());
    }

    private LeaderAndIsrTopicState edit(LeaderAndIsrTopicState topic, Object wrong) {
        return Rows.with(
                topic,
                "partitionStates",
                topic.partitionStates().stream()
                        .map(state -> Rows.with(state, field, wrong))
                        .toList());
    }
}
