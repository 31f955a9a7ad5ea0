package io.moldau.compat;

import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Moldau's producer and consumer with Apache Kafka. In one class, they share a JVM and its broker. */
class MoldauClientsOnKafkaIT {

    @RegisterExtension
    static final BrokerFixture BROKER = BrokerFixture.shared(BrokerKind.KAFKA);

    @Nested
    class Producing extends MoldauProducerSession {
        Producing() {
            super(BROKER);
        }
    }

    @Nested
    class Consuming extends MoldauConsumerSession {
        Consuming() {
            super(BROKER);
        }
    }
}
