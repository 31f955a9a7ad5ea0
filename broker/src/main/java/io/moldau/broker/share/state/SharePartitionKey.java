package io.moldau.broker.share.state;

import io.moldau.protocol.wire.Uuid;

/** One partition as one share group consumes it. */
public record SharePartitionKey(String group, Uuid topicId, int partition) {}
