package io.moldau.compat.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerFixture;
import io.moldau.process.KafkaClients;
import io.moldau.process.MoldauCommand;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs of {@code moldau consume --group} that follow each other skip no record. */
class ConsumeInGroupIT {

    private static final int PARTITIONS = 3;

    @RegisterExtension
    static final BrokerFixture BROKER = BrokerFixture.underTest(
            broker -> broker.with("group.initial.rebalance.delay.ms", "0").with("offsets.topic.num.partitions", "1"));

    @Test
    void aRunThatStopsEarlyLeavesTheOtherPartitionsToTheNext() throws Exception {
        run("topic", "create", "early", "-p", "" + PARTITIONS);
        write("early", 100);

        assertThat(run("consume", "early", "--group", "early", "--from", "beginning", "--max", "10"))
                .hasLineCount(10);
        assertThat(run("consume", "early", "--group", "early", "--exit")).hasLineCount(290);
    }

    @Test
    void aGroupThatStartsAtTheEndGetsWhatArrivesBetweenTwoRuns() throws Exception {
        run("topic", "create", "late", "-p", "" + PARTITIONS);
        write("late", 5);
        assertThat(run("consume", "late", "--group", "late", "--exit")).isEmpty();
        write("late", 2);

        assertThat(run("consume", "late", "--group", "late", "--exit")).hasLineCount(6);
    }

    private static void write(String topic, int perPartition) throws Exception {
        try (var producer =
                KafkaClients.at(BROKER.bootstrap()).with("linger.ms", 0).producer()) {
            for (int i = 0; i < perPartition * PARTITIONS; i++) {
                producer.send(new ProducerRecord<>(topic, i % PARTITIONS, null, "r" + i))
                        .get();
            }
        }
    }

    private static String run(String... command) {
        return MoldauCommand.run(BROKER.bootstrap(), 0, command);
    }
}
