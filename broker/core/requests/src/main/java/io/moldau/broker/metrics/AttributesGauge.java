package io.moldau.broker.metrics;

import com.codahale.metrics.Gauge;
import io.moldau.protocol.metrics.Attributes;
import java.util.Map;

/** Represents an MBean with several attributes in the registry, as a map from attribute name to value. */
public record AttributesGauge(Attributes attributes) implements Gauge<Map<String, Object>> {

    @Override
    public Map<String, Object> getValue() {
        return attributes.values();
    }
}
