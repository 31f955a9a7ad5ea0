package com.example.plugins;

import java.util.Map;
import java.util.concurrent.Semaphore;
import org.apache.kafka.server.policy.CreateTopicPolicy;

/** Throws for a topic named "throw" and hangs for one named "hang"; {@code moody.start} fails its start. */
public final class MoodyPolicy implements CreateTopicPolicy {

    private final Recorder calls = new Recorder("moody");

    @Override
    public void configure(Map<String, ?> configs) {
        calls.record("configure", hasOwnLoader(), sees("org.slf4j.Logger"), sees("io.netty.buffer.ByteBuf"));
        if (configs.containsKey("moody.start")) {
            throw new IllegalArgumentException("cannot log in with " + configs.get("moody.password"));
        }
    }

    @Override
    public void validate(RequestMetadata request) {
        calls.record("validate", request.topic(), hasOwnLoader());
        if (request.topic().equals("throw")) {
            throw new StackOverflowError();
        } else if (request.topic().equals("hang")) {
            new Semaphore(0).acquireUninterruptibly();
        }
    }

    @Override
    public void close() {
        calls.record("close", hasOwnLoader());
    }

    private static boolean hasOwnLoader() {
        return MoodyPolicy.class.getClassLoader().equals(Thread.currentThread().getContextClassLoader());
    }

    private static boolean sees(String className) {
        try {
            return Class.forName(className) != null;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }
}
