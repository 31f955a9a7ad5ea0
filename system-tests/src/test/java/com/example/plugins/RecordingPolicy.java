package com.example.plugins;

import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;

/** Both policies: records what it is asked, and throws what the name of a topic says. */
public final class RecordingPolicy implements CreateTopicPolicy, AlterConfigPolicy {

    private final Recorder recorder = new Recorder("policy");

    @Override
    public void configure(Map<String, ?> configs) {
        recorder.record("configure", configs.get("broker.id"), configs.get("example.owner"));
    }

    @Override
    public void validate(CreateTopicPolicy.RequestMetadata topic) {
        recorder.record(
                "create",
                topic.topic(),
                topic.numPartitions(),
                topic.replicationFactor(),
                topic.replicasAssignments(),
                new TreeMap<>(topic.configs()));
        if (topic.topic().startsWith("new-")) {
            throwFor(topic.topic());
        }
    }

    @Override
    public void validate(AlterConfigPolicy.RequestMetadata change) {
        recorder.record("alter", change.resource(), new TreeMap<>(change.configs()));
        throwFor(change.resource().name());
    }

    private static void throwFor(String name) {
        switch (name.replace("new-", "")) {
            case "forbidden" -> throw new PolicyViolationException("not " + name);
            case "request" -> throw new InvalidRequestException("not " + name);
            case "config" -> throw new ConfigException("not " + name);
            case "argument" -> throw new IllegalArgumentException("not " + name);
            case "error" -> throw new AssertionError("not " + name);
            default -> {}
        }
    }

    @Override
    public void close() {
        recorder.record("close");
    }
}
