package io.moldau.broker.inspect.rules;

import io.moldau.broker.control.BrokerCalls;
import io.moldau.config.HostPort;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.FetchChangesRequest;
import io.moldau.protocol.message.FetchChangesRequest.SampledRelation;
import io.moldau.protocol.message.FetchChangesResponse;
import io.moldau.protocol.transport.client.RpcFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The controller's requests for the changes of one broker, one at a time. Owned by the controller loop. */
final class SampledBroker {
    /**
     * What a broker contributes to a sample.
     *
     * @param responses since the sample before, in order; a late one is still the base of the next
     * @param absence why the broker has not answered the request of this sample, or null
     */
    record Contribution(
            List<FetchChangesResponse> responses, @Nullable String absence) {}

    private static final int MAX_BACKOFF_MS = 100;
    private static final String LATE = "it has not answered in time";

    private final int id;
    private final RuleContext context;
    private final LocalChanges local;
    private final List<FetchChangesResponse> responses = new ArrayList<>();
    private final BrokerCalls calls;
    private long baseSampleId;
    private @Nullable FetchChangesRequest inFlight;
    private @Nullable String absence;

    /** Present while the request in flight belongs to the current sample. */
    private @Nullable Runnable awaited;

    SampledBroker(int id, RuleContext context, LocalChanges local) {
        this.id = id;
        this.context = context;
        this.local = local;
        this.calls = new BrokerCalls(context.peers(), MAX_BACKOFF_MS);
    }

    /**
     * Asks for the current sample.
     *
     * @param done runs when waiting for this broker is over: at once if it still owes an earlier response, so that a
     *     broker that hangs does not delay every sample
     */
    void request(List<SampledRelation> relations, long maxBytes, Runnable done) {
        HostPort address = context.peers().addresses().apply(id);
        absence = address == null ? "it is not live" : LATE;
        if (address == null) {
            close();
        }
        if (address == null || inFlight != null) {
            done.run();
            return;
        }
        FetchChangesRequest request =
                new FetchChangesRequest(context.peers().random().nextLong(), baseSampleId, relations, maxBytes);
        inFlight = request;
        awaited = done;
        if (id == context.brokerId()) {
            local.fetch(request, this::onResponse);
        } else {
            int timeoutMs = context.peers().timeoutMs();
            calls.send(id, request, FetchChangesResponse.class, timeoutMs, this::onResponse, this::onFailure);
        }
    }

    private void onResponse(FetchChangesResponse response) {
        if (response.errorCode() != ErrorCode.NONE.code()) {
            end("it answered " + ErrorCode.of(response.errorCode()));
            return;
        }
        baseSampleId = Objects.requireNonNull(inFlight).sampleId();
        responses.add(response);
        end(null);
    }

    private void onFailure(RpcFailure failure) {
        end(
                failure.kind() == RpcFailure.Kind.UNSUPPORTED_VERSION
                        ? "it runs Apache Kafka or an older Moldau"
                        : failure.toString());
    }

    private void end(@Nullable String failure) {
        inFlight = null;
        if (awaited != null) {
            absence = failure;
            awaited.run();
        }
    }

    /** Ends the current sample. */
    Contribution take() {
        Contribution contribution = new Contribution(List.copyOf(responses), absence);
        responses.clear();
        awaited = null;
        return contribution;
    }

    /** Closes the connection; the next request opens another. */
    void close() {
        calls.disconnect();
    }
}
