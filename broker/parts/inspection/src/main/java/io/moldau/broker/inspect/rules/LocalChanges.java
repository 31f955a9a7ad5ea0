package io.moldau.broker.inspect.rules;

import io.moldau.broker.inspect.relations.Fragment;
import io.moldau.broker.inspect.relations.LocalFragments;
import io.moldau.broker.relations.Row;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.FetchChangesRequest;
import io.moldau.protocol.message.FetchChangesResponse;
import io.moldau.protocol.message.FetchChangesResponse.RelationChanges;
import io.moldau.protocol.message.FetchRelationsRequest;
import io.moldau.protocol.message.FetchRelationsRequest.WantedRelation;
import io.moldau.protocol.relations.RowCodec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Answers the controller with the rows of this broker that have changed since the sample that the request names. It
 * remembers only the last sample; a request that names another gets all rows. Owned by the controller loop.
 */
public final class LocalChanges {
    /** @param rows by relation */
    private record Answered(long sampleId, Map<String, List<Row>> rows) {}

    private final LocalFragments fragments;
    private final RuleContext context;
    private @Nullable Answered last;

    public LocalChanges(LocalFragments fragments, RuleContext context) {
        this.fragments = fragments;
        this.context = context;
    }

    /**
     * Captures the rows, after this call. Any thread.
     *
     * @param done runs once, on the controller loop
     */
    public void fetch(FetchChangesRequest request, Consumer<FetchChangesResponse> done) {
        List<WantedRelation> wanted = request.relations().stream()
                .map(each -> new WantedRelation(each.name(), each.columns()))
                .toList();
        context.loop()
                .execute(() -> fragments.capture(
                        new FetchRelationsRequest(wanted, request.maxBytes()),
                        captured -> answer(request, captured, done)));
    }

    private void answer(FetchChangesRequest request, List<Fragment> captured, Consumer<FetchChangesResponse> done) {
        Map<String, List<Row>> base =
                last != null && last.sampleId() == request.baseSampleId() ? last.rows() : Map.of();
        Map<String, List<Row>> current = new HashMap<>();
        captured.forEach(fragment -> current.put(fragment.relation(), fragment.rows()));
        context.background()
                .run(
                        () -> captured.stream()
                                .map(fragment -> changes(fragment, base))
                                .toList(),
                        context.loop(),
                        (changes, error) -> {
                            if (changes == null) {
                                done.accept(new FetchChangesResponse(
                                        ErrorCode.UNKNOWN_SERVER_ERROR.code(), false, List.of()));
                            } else {
                                last = new Answered(request.sampleId(), current);
                                done.accept(new FetchChangesResponse(ErrorCode.NONE.code(), base.isEmpty(), changes));
                            }
                        });
    }

    private static RelationChanges changes(Fragment fragment, Map<String, List<Row>> base) {
        RowDiff diff = RowDiff.between(base.getOrDefault(fragment.relation(), List.of()), fragment.rows());

        return new RelationChanges(
                fragment.relation(),
                fragment.failure(),
                fragment.capturedAtMs(),
                RowCodec.encode(diff.removed()),
                RowCodec.encode(diff.added()));
    }
}
