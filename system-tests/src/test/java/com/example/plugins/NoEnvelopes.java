package com.example.plugins;

import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;

/** Denies what appears as Envelope, which are the requests that Kafka 3.9 lacks, and allows the rest. */
public final class NoEnvelopes extends NameAuthorizer {

    @Override
    public List<AuthorizationResult> authorize(AuthorizableRequestContext context, List<Action> actions) {
        return actions.stream()
                .map(action -> result(context.requestType() != ApiKeys.ENVELOPE.id))
                .toList();
    }
}
