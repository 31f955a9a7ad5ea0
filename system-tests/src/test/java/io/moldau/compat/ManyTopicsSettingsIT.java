package io.moldau.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.MoldauCommand;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The settings of topics with short names take far more heap than bytes on the wire. */
@Tag("chaos")
class ManyTopicsSettingsIT {

    @RegisterExtension
    static final BrokerFixture BROKER = BrokerFixture.of(BrokerKind.MOLDAU, broker -> {});

    @Test
    void healthReadsThemAll() throws Exception {
        try (Admin admin = BROKER.admin()) {
            admin.createTopics(IntStream.range(0, 2_500)
                            .mapToObj(each -> new NewTopic("t" + each, 1, (short) 1))
                            .toList())
                    .all()
                    .get();
        }

        assertThat(MoldauCommand.run(BROKER.bootstrap(), 0, "cluster", "health"))
                .contains("2500")
                .doesNotContain("times its size");
    }
}
