package io.moldau.embedded.runtime;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import io.moldau.config.ClientConfig;
import io.moldau.config.KeyTable;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.DefaultChannelId;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/** Initialises slow parts of the JDK and of libraries on another core, in the order in which the first start needs them. */
final class Preloading {

    private static final AtomicBoolean BEGUN = new AtomicBoolean();

    private Preloading() {}

    /** Whether this call has done the work; only the first one does. */
    static boolean run() throws IOException {
        if (BEGUN.getAndSet(true)) {
            return false;
        }
        KeyTable.broker();
        new SecureRandom().nextLong();
        try (JsonParser json = new JsonFactory().createParser(new byte[] {'0'})) {
            json.nextToken();
        }
        DefaultChannelId.newInstance();
        ByteBufAllocator.DEFAULT.directBuffer(1).release();
        ClientConfig.of(Map.of("bootstrap.servers", RunningCluster.HOST + ":1"));
        return true;
    }
}
