package io.moldau.broker.api.fetch;

import static io.moldau.broker.partition.PartitionFixture.BROKER;
import static io.moldau.broker.partition.PartitionFixture.TOPIC_ID;
import static io.moldau.broker.partition.PartitionFixture.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.Batches;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.partition.PartitionFixture;
import io.moldau.broker.partition.ReadResult;
import io.moldau.broker.partition.Reader;
import io.moldau.broker.quota.RequestQuotas;
import io.moldau.broker.security.acl.Access;
import io.moldau.protocol.api.FetchSessionEpoch;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.security.Principal;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Readers of twelve partitions do not take their responses, in a process that has eight files for consumers. */
class FewDescriptorsTest {
    private static final int FOLLOWER = 2;
    private static final int MANY = 1 << 20;

    private final PartitionFixture fixture = new PartitionFixture(1);
    private final List<LogSlice> unsent = new ArrayList<>();

    FewDescriptorsTest() {
        fixture.disk.limitOpenLogs(0, 8);
        for (int i = 0; i < 12; i++) {
            var id = new TopicPartition(ZERO.topic(), i);
            fixture.follow(id, TOPIC_ID, 0, BROKER, List.of(BROKER), List.of(BROKER, FOLLOWER));
            fixture.append(id, Batches.of(1, fixture.scheduler.clock().wallMs()), 1, 0);
        }
        fixture.scheduler.runReady();
    }

    /** The number of partitions with records in the response. */
    private int fetch(Reader reader) {
        List<FetchTarget> targets = IntStream.range(0, 12)
                .mapToObj(i -> new FetchTarget(FetchTarget.Key.named(ZERO.topic(), i)).at(-1, 0, -1, -1, MANY))
                .toList();
        int before = unsent.size();
        var operation = new FetchOperation(
                fixture.controllerLoop,
                new FetchSession(FetchSessionEpoch.NO_SESSION, Principal.ANONYMOUS, false, false, targets, 0),
                reader,
                new FetchLimits(0, 1, MANY),
                RequestQuotas.NONE,
                fixture.scheduler.background(),
                results -> results.values().stream()
                        .filter(ReadResult::hasRecords)
                        .forEach(result -> unsent.add(result.slice())));
        fixture.controllerLoop.execute(() -> operation.start(fixture.partitions(), id -> null, Access.UNRESTRICTED));
        fixture.scheduler.runReady();
        return unsent.size() - before;
    }

    @Test
    void responsesShrinkToOnePartitionUntilOthersAreSent() {
        assertThat(fetch(Reader.CONSUMER)).isEqualTo(8);
        assertThat(fetch(Reader.CONSUMER)).isOne();

        unsent.forEach(LogSlice::close);

        assertThat(fetch(Reader.CONSUMER)).isEqualTo(8);
    }

    @Test
    void followersGetFilesThatConsumersDoNot() {
        fetch(Reader.CONSUMER);

        assertThat(fetch(new Reader.Replica(FOLLOWER, -1))).isGreaterThan(1);
    }
}
