package io.moldau.sim.plant;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.DescribeLogEndsResponse;
import io.moldau.protocol.message.DescribeLogEndsResponse.LogEndPartitionResult;
import io.moldau.protocol.wire.Uuid;
import java.util.function.UnaryOperator;

/** The controller knows too little of the logs that it compares: the plant changes what DescribeLogEnds reports. */
public final class MisstatesLogEnds extends FrameEditor {

    private final UnaryOperator<LogEndPartitionResult> edit;

    private MisstatesLogEnds(UnaryOperator<LogEndPartitionResult> edit) {
        super(ApiKey.DESCRIBE_LOG_ENDS);
        this.edit = edit;
    }

    /** All logs seem equally long, so that the first replica leads. */
    public static Plant withoutLengths() {
        return new MisstatesLogEnds(log -> Rows.with(Rows.with(log, "endOffset", 1L), "lastLeaderEpoch", 0));
    }

    /** The log of an earlier topic of the same name competes. */
    public static Plant withoutTopicIds() {
        return new MisstatesLogEnds(log -> Rows.with(log, "topicId", Uuid.ZERO));
    }

    @Override
    ApiMessage editResponse(String from, String to, ApiMessage request, ApiMessage response) {
        DescribeLogEndsResponse ends = (DescribeLogEndsResponse) response;
        return Rows.with(
                ends,
                "topics",
                ends.topics().stream()
                        .map(topic -> Rows.with(
                                topic,
                                "partitions",
                                topic.partitions().stream().map(edit).toList()))
                        .toList());
    }
}
