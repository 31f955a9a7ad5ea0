package io.moldau.http;

/** Answers the requests for the paths below one prefix. Called by several threads. */
@FunctionalInterface
interface Resource {

    /**
     * The answer to a request.
     *
     * @throws HttpException for an invalid request
     * @throws io.moldau.protocol.api.ApiException if a broker returned an error; the client receives a matching status
     */
    Reply get(Query query);
}
