package io.moldau.sim.hostile;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.record.Codecs;
import io.moldau.protocol.record.Compression;
import io.moldau.protocol.record.CompressionType;
import io.moldau.protocol.record.MemoryRecords;
import io.moldau.protocol.record.RecordBatchBuilder;
import io.moldau.protocol.record.Records;
import io.moldau.protocol.wire.UnsupportedFieldException;
import io.moldau.protocol.wire.Uuid;
import io.moldau.protocol.wire.WireWriter;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Builds requests from harmful values: the bounds of each range, names with a meaning for the broker, duplicate
 * entries. Fields that a version does not have keep their defaults.
 */
final class HostileRequests {

    private static final long[] NUMBERS = {
        0,
        0,
        0,
        1,
        1,
        2,
        3,
        10,
        100,
        200,
        1_000,
        30_000,
        -1,
        -1,
        -2,
        -3,
        Byte.MAX_VALUE,
        Short.MAX_VALUE,
        Integer.MAX_VALUE,
        Integer.MIN_VALUE,
        Long.MAX_VALUE,
        Long.MIN_VALUE
    };

    /** Topics, groups, members and protocols, which any text field may get. */
    private static final String[] WORDS = {
        "",
        "orders",
        "orders",
        "orders",
        "orders",
        "g",
        "g",
        "1",
        "0",
        "-1",
        "*",
        "consumer",
        "range",
        "PLAINTEXT",
        "__consumer_offsets",
        "__transaction_state",
        "__cluster_metadata",
        "..",
        "a.b",
        "a_b",
        "../../x",
        "a\0b"
    };

    private static final String[] SETTINGS = {
        "cleanup.policy",
        "min.insync.replicas",
        "max.message.bytes",
        "segment.bytes",
        "min.compaction.lag.ms",
        "max.compaction.lag.ms",
        "log.cleaner.min.compaction.lag.ms",
        "log.cleaner.max.compaction.lag.ms",
        "message.timestamp.type",
        "retention.ms",
        "compression.type",
        "leader.replication.throttled.replicas",
        "leader.replication.throttled.rate"
    };

    private static final String[] VALUES = {
        "",
        "0",
        "1",
        "-1",
        "100",
        "200",
        "\u3000 1",
        "1,1",
        "0:1",
        "*",
        "compact",
        "delete",
        "compact,delete",
        "LogAppendTime",
        "gzip",
        "9223372036854775807",
        "99999999999999999999"
    };

    private static final int LONGEST = 32_767;
    private static final int MAX_ELEMENTS = 500;

    /** Without this cache, reflection makes a request cost its client more than it costs the broker. */
    private static final Map<Class<?>, Struct> STRUCTS = new ConcurrentHashMap<>();

    private record Field(
            String name, AnnotatedType type, @Nullable Object byDefault) {}

    private record Struct(Constructor<?> constructor, List<Field> fields) {
        static Struct of(Class<?> type) {
            try {
                Object builder = type.getMethod("builder").invoke(null);
                Object defaults = builder.getClass().getMethod("build").invoke(builder);
                List<Class<?>> types = new ArrayList<>();
                List<Field> fields = new ArrayList<>();
                for (RecordComponent component : type.getRecordComponents()) {
                    types.add(component.getType());
                    fields.add(new Field(
                            component.getName(),
                            component.getAnnotatedType(),
                            component.getAccessor().invoke(defaults)));
                }
                return new Struct(type.getDeclaredConstructor(types.toArray(Class<?>[]::new)), fields);
            } catch (ReflectiveOperationException e) {
                throw new LinkageError(type + " is not a generated message", e);
            }
        }
    }

    private final RandomGenerator chance;

    /** How many more elements the lists of the message may have, all of them together. */
    private int elements;

    /** Fields that a version does not have, or that cannot be null in it, by {@code version Message.Struct}. */
    private final Map<String, Set<String>> missing = new HashMap<>();

    HostileRequests(RandomGenerator chance) {
        this.chance = chance;
    }

    /** A request that can be written in this version. */
    ApiMessage next(ApiKey api, int version) {
        Class<?> type = classOf(api);
        while (true) {
            elements = MAX_ELEMENTS;
            ApiMessage request = (ApiMessage) message(type, type.getSimpleName(), version);
            WireWriter out = new WireWriter(UnpooledByteBufAllocator.DEFAULT, 1_024);
            try {
                request.write(out, version);
                return request;
            } catch (UnsupportedFieldException e) {
                String field = String.valueOf(e.getMessage()).split(" ", 2)[0];
                int dot = field.lastIndexOf('.');
                missing.computeIfAbsent(version + " " + field.substring(0, dot), struct -> new HashSet<>())
                        .add(field.substring(dot + 1));
            } finally {
                out.release();
            }
        }
    }

    private static Class<?> classOf(ApiKey api) {
        try {
            return Class.forName(ApiMessage.class.getPackageName() + "." + api.apiName() + "Request");
        } catch (ClassNotFoundException e) {
            throw new LinkageError("no request of " + api, e);
        }
    }

    private Object message(Class<?> type, String path, int version) {
        Struct struct = STRUCTS.computeIfAbsent(type, Struct::of);
        Set<String> lacking = missing.getOrDefault(version + " " + path, Set.of());
        Object[] values = new Object[struct.fields().size()];
        for (int i = 0; i < values.length; i++) {
            Field field = struct.fields().get(i);
            values[i] = lacking.contains(field.name())
                    ? field.byDefault()
                    : affordable(field.name(), value(field.type(), path, field.name(), version));
        }
        try {
            return struct.constructor().newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(type + " is not a generated message", e);
        }
    }

    /**
     * Limits partition counts: thirty thousand partitions are a valid request, but would keep a simulation busy for
     * minutes.
     */
    private static @Nullable Object affordable(String field, @Nullable Object value) {
        boolean partitions = field.equals("numPartitions") || field.equals("count");
        return partitions && value instanceof Integer count && count > 10 && count <= 100_000 ? count % 10 : value;
    }

    private @Nullable Object value(AnnotatedType annotated, String path, String field, int version) {
        if (annotated.isAnnotationPresent(Nullable.class) && chance.nextInt(4) == 0) {
            return null;
        }
        Type type = annotated.getType();
        if (type instanceof ParameterizedType) {
            AnnotatedType element = ((AnnotatedParameterizedType) annotated).getAnnotatedActualTypeArguments()[0];
            List<Object> list = new ArrayList<>();
            for (int left = chance.nextInt(50) == 0 ? 300 : chance.nextInt(4); left > 0 && elements > 0; left--) {
                elements--;
                boolean again = !list.isEmpty() && chance.nextInt(4) == 0;
                list.add(again ? list.get(0) : notNull(value(element, path, field, version)));
            }
            return list;
        } else if (type == boolean.class) {
            return chance.nextBoolean();
        } else if (type == byte.class || type == Byte.class) {
            return (byte) number();
        } else if (type == short.class || type == Short.class) {
            return (short) number();
        } else if (type == int.class || type == Integer.class) {
            return (int) number();
        } else if (type == long.class || type == Long.class) {
            return number();
        } else if (type == double.class || type == Double.class) {
            return chance.nextBoolean() ? Double.NaN : (double) number();
        } else if (type == String.class) {
            return text(path, field);
        } else if (type == Uuid.class) {
            return chance.nextBoolean() ? Uuid.ZERO : new Uuid(chance.nextLong(), number());
        } else if (type == byte[].class) {
            return bytes(chance.nextInt(60));
        } else if (type == Records.class) {
            return new MemoryRecords(Unpooled.wrappedBuffer(batch()));
        }
        Class<?> struct = (Class<?>) type;
        String root = path.split("\\.", 2)[0];
        return message(struct, root + "." + struct.getSimpleName(), version);
    }

    private String text(String path, String field) {
        boolean setting = (path.endsWith("Config") || path.endsWith("Configs")) && chance.nextInt(10) > 0;
        String[] words = !setting ? WORDS : field.equals("name") ? SETTINGS : VALUES;
        return chance.nextInt(200) == 0 ? "x".repeat(LONGEST) : words[chance.nextInt(words.length)];
    }

    private static Object notNull(@Nullable Object value) {
        if (value == null) {
            throw new IllegalStateException("lists have no nulls");
        }
        return value;
    }

    private long number() {
        return chance.nextInt(10) == 0 ? chance.nextLong() : NUMBERS[chance.nextInt(NUMBERS.length)];
    }

    private byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        chance.nextBytes(bytes);
        return bytes;
    }

    /** A valid batch, or one with a changed byte. */
    private ByteBuffer batch() {
        RecordBatchBuilder builder = new RecordBatchBuilder(
                chance.nextBoolean() ? Compression.NONE : Compression.of(CompressionType.GZIP), 100, Integer.MAX_VALUE);
        for (int i = 0; i <= chance.nextInt(3); i++) {
            builder.tryAppend(number(), chance.nextBoolean() ? null : ByteBuffer.wrap(bytes(3)), null, List.of());
        }
        try (Codecs codecs = new Codecs()) {
            ByteBuffer batch = builder.build(codecs, number(), (short) number(), (int) number());
            if (chance.nextInt(3) == 0) {
                batch.put(chance.nextInt(batch.limit()), (byte) chance.nextInt());
            }
            return batch;
        }
    }
}
