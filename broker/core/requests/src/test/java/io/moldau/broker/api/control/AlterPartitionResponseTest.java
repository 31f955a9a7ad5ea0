package io.moldau.broker.api.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.controller.policy.IsrChangeRequest;
import io.moldau.controller.policy.IsrChangeResult;
import io.moldau.controller.policy.Result;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.AlterPartitionResponse;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Kafka 2.8 repeats a proposal only if the response lacks its partition, or has an error as a whole. */
class AlterPartitionResponseTest {
    /** Each topic has the name of its error. */
    private static AlterPartitionResponse response(ErrorCode... errors) {
        return AlterPartitionHandler.response(
                Stream.of(errors)
                        .map(error -> new IsrChangeRequest(error.name(), Uuid.ZERO, 0, 0, 0, List.of(1), Map.of(), 0))
                        .toList(),
                Optional.of(Result.of(Stream.of(errors)
                        .map(error -> new IsrChangeResult(error, null))
                        .toList())));
    }

    @Test
    void aProposalThatHasToBeRepeatedGetsNoAnswer() {
        AlterPartitionResponse response = response(ErrorCode.UNKNOWN_SERVER_ERROR, ErrorCode.FENCED_LEADER_EPOCH);
        assertThat(response.errorCode()).isZero();
        assertThat(response.topics())
                .extracting(AlterPartitionResponse.TopicData::topicName)
                .containsExactly("FENCED_LEADER_EPOCH");
    }

    @Test
    void aRequestWithOnlySuchProposalsFailsAsAWhole() {
        assertThat(response(ErrorCode.UNKNOWN_SERVER_ERROR).errorCode())
                .isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR.code());
    }
}
