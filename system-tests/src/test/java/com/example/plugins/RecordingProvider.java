package com.example.plugins;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.common.config.ConfigData;
import org.apache.kafka.common.config.provider.ConfigProvider;

/** Answers each key but "absent" with its path and its name; for the path "hang" it never answers. */
public final class RecordingProvider implements ConfigProvider {

    private final Recorder calls = new Recorder("provider");

    @Override
    public void configure(Map<String, ?> settings) {
        calls.record("configure", new TreeMap<>(settings));
    }

    @Override
    public ConfigData get(String path) {
        calls.record("get", path);
        return new ConfigData(Map.of());
    }

    @Override
    public ConfigData get(String path, Set<String> keys) {
        calls.record("get", path, new TreeSet<>(keys));
        if (path.equals("hang")) {
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        Map<String, String> values = new HashMap<>();
        keys.forEach(key -> values.put(key, path + "-" + key));
        values.remove("absent");
        return new ConfigData(values);
    }

    @Override
    public void close() {
        calls.record("close");
    }
}
