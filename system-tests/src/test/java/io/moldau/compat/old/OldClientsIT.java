package io.moldau.compat.old;

import io.moldau.process.BrokerKind;

/** Old clients with the broker under test. */
class OldClientsIT extends OldClientSessions {
    OldClientsIT() {
        super(BrokerKind.underTest());
    }
}
