package io.moldau.http;

import io.moldau.report.FakeAdmin;
import io.moldau.report.records.FakeTopic;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;

/** A cluster of two topics in memory, with the reading routes of the port on it. */
public final class ApiScene {

    public final FakeAdmin admin = new FakeAdmin().topic("orders", 2).topic("__internal", 1);
    private final InstantSource clock = () -> Instant.ofEpochMilli(50_000);
    private final Api api = new Api(new Messages(visitor -> new FakeTopic(2), clock), new Searches(clock), clock);
    private final Visitor visitor = new FakeVisitor(admin);

    /** The body at {@code target}, which is relative to {@code /api/v1}. */
    public String get(String target) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            reply(target).body().writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toString(StandardCharsets.UTF_8);
    }

    Reply reply(String target) {
        return api.get(Query.parse("/api/v1" + target).from(visitor));
    }
}
