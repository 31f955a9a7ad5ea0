package io.moldau.protocol.message;

import java.util.List;

/** The log of the quorum, as Kafka's requests name it. */
public final class MetadataLog {

    /** Its topic, which has one partition. */
    public static final String TOPIC = "__cluster_metadata";

    /** Asks for the state of the quorum. */
    public static final DescribeQuorumRequest DESCRIBE = new DescribeQuorumRequest(
            List.of(new DescribeQuorumRequest.TopicData(TOPIC, List.of(new DescribeQuorumRequest.PartitionData(0)))));

    private MetadataLog() {}
}
