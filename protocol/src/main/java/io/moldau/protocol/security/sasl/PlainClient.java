package io.moldau.protocol.security.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.protocol.security.ClientMechanism;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/** The client's end of PLAIN (RFC 4616). */
final class PlainClient implements ClientMechanism {
    static final String NAME = "PLAIN";

    private final String message;

    PlainClient(Jaas jaas) {
        // Kafka takes the credentials from either module.
        message = "\0" + jaas.required("username", Jaas.PLAIN, Jaas.SCRAM) + "\0"
                + jaas.required("password", Jaas.PLAIN, Jaas.SCRAM);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Exchange begin(String host) {
        Queue<byte[]> unsent = new ArrayDeque<>(List.of(message.getBytes(UTF_8)));
        return challenge -> unsent.poll();
    }
}
