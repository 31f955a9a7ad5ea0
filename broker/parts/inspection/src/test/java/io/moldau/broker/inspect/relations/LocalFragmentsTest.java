package io.moldau.broker.inspect.relations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.relations.Row;
import io.moldau.broker.snapshot.Source;
import io.moldau.protocol.message.FetchRelationsRequest;
import io.moldau.protocol.message.FetchRelationsRequest.WantedRelation;
import io.moldau.protocol.message.FetchRelationsResponse;
import io.moldau.protocol.message.FetchRelationsResponse.RelationFragment;
import io.moldau.protocol.relations.RowCodec;
import io.moldau.protocol.relations.View;
import io.moldau.protocol.wire.InvalidFrameException;
import io.moldau.sim.runtime.Timeline;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LocalFragmentsTest {
    private final Timeline scheduler = new Timeline();
    private final Catalog catalog = new Catalog();
    private final LocalFragments local = new LocalFragments(
            1, catalog, scheduler.loop("controller"), scheduler.background(), scheduler.clock(), 1 << 20);

    private RelationFragment fetch(Source.Capture<Integer> capture, String... columns) {
        View<Integer> view = View.<Integer>named("numbers", "")
                .integer("n", "", n -> n)
                .text("parity", "", n -> n % 2 == 0 ? "even" : "odd");
        catalog.register(() -> List.of(new Source<>(view, Source.Scope.EACH_BROKER, capture)));
        CompletableFuture<FetchRelationsResponse> response = new CompletableFuture<>();
        local.answer(
                new FetchRelationsRequest(List.of(new WantedRelation("numbers", List.of(columns))), Long.MAX_VALUE),
                response::complete);
        scheduler.advanceUntil(response::isDone, 1_000);
        return response.join().fragments().get(0);
    }

    @Test
    void sendsTheWantedColumnsAndNullForThoseOfNewerBrokers() {
        RelationFragment fragment =
                fetch(() -> CompletableFuture.completedFuture(List.of(1, 70_001)), "parity", "newer", "n");
        assertThat(RowCodec.decode(fragment.rows()))
                .containsExactly(Row.of("odd", null, 1L), Row.of("odd", null, 70_001L));
    }

    @Test
    void refusesRowsThatWouldFillTheHeap() {
        assertThat(fetch(() -> CompletableFuture.completedFuture(Collections.nCopies(Integer.MAX_VALUE, 1)), "n")
                        .failure())
                .contains("more of the heap");
    }

    @Test
    void aSourceThatThrowsIsMissing() {
        assertThat(fetch(() -> {
                            throw new IllegalStateException("broken");
                        })
                        .failure())
                .isEqualTo("broken");
    }

    @Test
    void rowsThatAreCutOffAreMalformed() {
        byte[] whole = RowCodec.encode(List.of(Row.of("a", "a", List.of(1), 0.5)));
        for (int length = 0; length < whole.length; length++) {
            byte[] cut = Arrays.copyOf(whole, length);
            assertThatThrownBy(() -> RowCodec.decode(cut)).isInstanceOf(InvalidFrameException.class);
        }
    }
}
