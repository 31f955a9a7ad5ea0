package io.moldau.sim;

import io.moldau.sim.check.ReadRules;
import io.moldau.sim.client.SimReader;
import io.moldau.sim.client.SimWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A broker loses the other brokers of its quorum, while the clients still reach it. */
@ExtendWith(QuietLog.class)
class CutOffStoriesTest {

    /** Each broker leads one partition. */
    @Test
    void theClientsOfAnIsolatedLeaderFindTheNextOne() {
        World world = new World(1);
        Map<String, String> settings = new HashMap<>(SimQuorum.settings(3));
        settings.put("num.partitions", "3");
        world.addBrokers(3, settings);
        SimWriter writer = world.writer("orders", 3, SimWriter.Acks.ALL);
        world.runUntil(() -> writer.acknowledged() > 10, 30_000, "some records");
        SimReader reader =
                world.reader("orders", 3, Map.of("metadata.max.age.ms", "300000"), ReadRules.Gaps.NONE, world::note);
        world.runUntil(() -> reader.nextOffset(0) > 10, 30_000, "the reader");

        world.network().partition("b2", "b1");
        world.network().partition("b2", "b3");
        world.runFor(1_000);

        long[] before = IntStream.range(0, 3).mapToLong(reader::nextOffset).toArray();
        world.runUntil(
                () -> IntStream.range(0, 3).allMatch(partition -> reader.nextOffset(partition) > before[partition]),
                20_000,
                "further records of each partition");
    }
}
