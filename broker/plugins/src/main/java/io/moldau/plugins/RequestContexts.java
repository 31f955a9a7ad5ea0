package io.moldau.plugins;

import io.moldau.broker.security.acl.AuthorizerPort.Caller;
import io.moldau.protocol.security.Identity;
import java.util.Optional;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** Describes a request with Kafka's own class, to which some authorizers cast the interface that they get. */
final class RequestContexts {

    private RequestContexts() {}

    /** @param local the address of the caller's listener, with its port */
    static RequestContext of(Caller caller, String local) {
        String peer = caller.peer().getAddress().getHostAddress() + ":"
                + caller.peer().getPort();
        return new RequestContext(
                header(caller.header()),
                local + "-" + peer + "-0",
                caller.peer().getAddress(),
                Optional.of(caller.peer().getPort()),
                principal(caller.identity()),
                new ListenerName(caller.listener()),
                SecurityProtocol.forName(caller.protocol().name()),
                new ClientInformation(caller.softwareName(), caller.softwareVersion()),
                caller.isOnBrokerListener());
    }

    /** Kafka's header throws for an API that 3.9 lacks, so that one appears as Envelope, which no client sends. */
    private static RequestHeader header(io.moldau.protocol.api.RequestHeader header) {
        String clientId = header.clientId() == null ? "" : header.clientId();
        int key = header.apiKey().id();
        return ApiKeys.hasId(key)
                ? new RequestHeader(ApiKeys.forId(key), header.apiVersion(), clientId, header.correlationId())
                : new RequestHeader(ApiKeys.ENVELOPE, (short) 0, clientId, header.correlationId());
    }

    static KafkaPrincipal principal(Identity identity) {
        return identity.original() != null
                ? (KafkaPrincipal) identity.original().value()
                : new KafkaPrincipal(
                        identity.principal().type(), identity.principal().name(), identity.isToken());
    }
}
