package io.moldau.consumer.share;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;

/** An assigned partition: requests name its topic by id, and the user by name. */
record SharedPartition(Uuid topicId, TopicPartition name) {}
