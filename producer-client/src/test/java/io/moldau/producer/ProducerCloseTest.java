package io.moldau.producer;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.config.ProducerConfig;
import io.moldau.producer.ProduceException.Reason;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.system.BackgroundThreads;
import io.moldau.protocol.runtime.system.NettyLoopGroup;
import io.moldau.protocol.runtime.system.SystemClock;
import io.moldau.protocol.transport.client.ClientRuntime;
import io.moldau.protocol.transport.netty.NettyTransport;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** After {@link Producer#close} the producer's loop has ended, and no call may wait for it. */
@Timeout(300)
class ProducerCloseTest {

    private static final ProducerConfig CONFIG = ProducerConfig.of(Map.of("bootstrap.servers", "localhost:1"));

    @Test
    void closesForAnyDurationAndThenFlushesNothing() throws InterruptedException {
        Producer<String, String> producer = Producers.open(CONFIG, Serializers.string(), Serializers.string());
        producer.close(Duration.ofSeconds(Long.MAX_VALUE));
        producer.flush();
        producer.close();
        assertClosed(producer.send(ProducerRecord.of("t", "k", "v")));
    }

    @Test
    void aRecordSentWhileTheLoopEndsFails() {
        NettyLoopGroup loops = new NettyLoopGroup("test", 1, (where, cause) -> {
            throw new AssertionError(where, cause);
        });
        BackgroundThreads resolver = new BackgroundThreads("dns", 1, 10);
        CompletableFuture<Producer<String, String>> producer = new CompletableFuture<>();
        // The producer reads the clock after its last check whether it is open.
        Clock closing = new Clock() {
            @Override
            public long wallMs() {
                producer.join().close();
                return 0;
            }

            @Override
            public long nanos() {
                return SystemClock.INSTANCE.nanos();
            }
        };
        producer.complete(Producers.on(
                new ClientRuntime(
                        loops.loops().get(0), closing, new NettyTransport(loops, resolver), new Random(1), () -> {
                            resolver.close();
                            loops.close();
                        }),
                CONFIG,
                Serializers.string(),
                Serializers.string()));
        assertClosed(producer.join().send(ProducerRecord.of("t", "k", "v")));
    }

    private static void assertClosed(CompletableFuture<RecordMetadata> sent) {
        assertThatThrownBy(() -> sent.get(240, TimeUnit.SECONDS))
                .cause()
                .asInstanceOf(InstanceOfAssertFactories.type(ProduceException.class))
                .extracting(ProduceException::reason)
                .isEqualTo(Reason.CLOSED);
    }
}
