package io.moldau.broker.api.share;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.broker.share.letters.LetterTopics;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.WriteDeadLettersRequest;
import io.moldau.protocol.message.WriteDeadLettersResponse;

/** Answers WriteDeadLetters, which brokers send in place of Produce, since they may lack the ACLs of topics. Stateless. */
public final class WriteDeadLettersHandler implements ApiHandler<WriteDeadLettersRequest> {
    private final LetterTopics topics;

    public WriteDeadLettersHandler(LetterTopics topics) {
        this.topics = topics;
    }

    /** {@inheritDoc} A partition whose followers are slow does not keep the letters for others from their logs. */
    @Override
    public boolean isPipelined() {
        return true;
    }

    @Override
    public void handle(Request request, WriteDeadLettersRequest message) {
        topics.append(message, request::respond);
    }

    @Override
    public ApiMessage failure(WriteDeadLettersRequest message, ApiException error) {
        return new WriteDeadLettersResponse(error.error().code(), error.getMessage());
    }
}
