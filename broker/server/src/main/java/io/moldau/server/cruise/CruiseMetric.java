package io.moldau.server.cruise;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * One value in Cruise Control's topic.
 *
 * @param type the number of its raw metric type
 * @param topic empty for a value of the broker; with underscores for dots, which is how Cruise Control looks it up
 * @param partition -1 unless the value is of one partition
 */
record CruiseMetric(int type, String topic, int partition, double value) {

    private static final int OF_BROKER = 0;
    private static final int OF_TOPIC = 1;
    private static final int OF_PARTITION = 2;
    private static final byte VERSION = 0;
    private static final int MAX_BYTES_WITHOUT_TOPIC = 31;

    CruiseMetric {
        topic = topic.replace('.', '_');
    }

    static CruiseMetric ofBroker(int type, double value) {
        return new CruiseMetric(type, "", -1, value);
    }

    private int scope() {
        return topic.isEmpty() ? OF_BROKER : partition < 0 ? OF_TOPIC : OF_PARTITION;
    }

    /** The record's key, which chooses its partition. */
    String key(int brokerId) {
        return scope() == OF_TOPIC ? topic : Integer.toString(brokerId);
    }

    /** The record's value. */
    byte[] bytes(int brokerId, long timeMs) {
        byte[] name = topic.getBytes(StandardCharsets.UTF_8);
        ByteBuffer out = ByteBuffer.allocate(MAX_BYTES_WITHOUT_TOPIC + name.length);
        out.put((byte) scope()).put(VERSION).put((byte) type).putLong(timeMs).putInt(brokerId);
        if (scope() != OF_BROKER) {
            out.putInt(name.length).put(name);
        }
        if (scope() == OF_PARTITION) {
            out.putInt(partition);
        }
        out.putDouble(value).flip();
        byte[] bytes = new byte[out.remaining()];
        out.get(bytes);
        return bytes;
    }
}
