package io.moldau.architecture.offender.broker.log;

import org.apache.kafka.common.Uuid;

/** Takes a class of Kafka into the log. */
abstract class OfKafka {
    abstract Uuid topicId();
}
