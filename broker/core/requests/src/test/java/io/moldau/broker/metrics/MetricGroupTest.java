package io.moldau.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.Histogram;
import io.moldau.broker.snapshot.BrokerSnapshot;
import io.moldau.protocol.metrics.Distribution;
import io.moldau.sim.runtime.Timeline;
import java.util.List;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;

class MetricGroupTest {

    private final MetricTable table = new MetricTable(new Timeline().clock(), () -> BrokerSnapshot.EMPTY);
    private final MetricGroup group = table.group("kafka.log", "LogManager");

    @Test
    void putsTheKeysIntoTheOrderThatScrapersMatch() {
        assertThat(group.name("Size", "topic", "orders", "partition", "7").bean())
                .isEqualTo("kafka.log:type=LogManager,name=Size,topic=orders,partition=7");
    }

    @Test
    void leavesOutEmptyTags() {
        assertThat(group.name("Size", "topic", "", "partition", "7").bean())
                .isEqualTo("kafka.log:type=LogManager,name=Size,partition=7");
    }

    @Test
    void quotesWhatAnObjectNameCannotHold() throws MalformedObjectNameException {
        String name =
                group.name("LogDirectoryOffline", "logDirectory", "/data/a,b*").bean();
        assertThat(name).isEqualTo("kafka.log:type=LogManager,name=LogDirectoryOffline,logDirectory=\"/data/a,b\\*\"");
        assertThat(new ObjectName(name).isPattern()).isFalse();
    }

    @Test
    void aHistogramOfZerosKeepsOnlyTheCountOfItsSamples() {
        Distribution samples = new Distribution();
        samples.record(5_000);
        new MetricGroup(table, "d", "T").zeros("Unused", () -> List.of(samples));

        Histogram zeros = table.registry().histogram("d:type=T,name=Unused");
        assertThat(zeros.getCount()).isEqualTo(1);
        assertThat(zeros.getSnapshot().getMax()).isZero();
    }
}
