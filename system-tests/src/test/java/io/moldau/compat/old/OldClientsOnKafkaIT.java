package io.moldau.compat.old;

import io.moldau.process.BrokerKind;
import org.junit.jupiter.api.Tag;

/** The stored transcripts are those of Apache Kafka. */
@Tag("chaos")
class OldClientsOnKafkaIT extends OldClientSessions {
    OldClientsOnKafkaIT() {
        super(BrokerKind.KAFKA);
    }
}
