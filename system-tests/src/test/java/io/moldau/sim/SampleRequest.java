package io.moldau.sim;

import io.moldau.broker.log.Batches;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.record.MemoryRecords;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.Records;
import io.moldau.protocol.wire.UnsupportedFieldException;
import io.moldau.protocol.wire.Uuid;
import io.moldau.protocol.wire.WireWriter;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Makes a request of any API and version about topic {@code t}, group {@code g} and transactional id {@code x}. Each
 * list has one element, and other fields have their defaults.
 */
final class SampleRequest {

    private final Map<String, String> values = new HashMap<>(Map.of(
            "cursor", "null", "acks", "1", "resourceType", "2", "timeoutMs", "1000", "partitionMaxBytes", "1000"));

    /** The fields that the version lacks. */
    private final Set<String> missing = new HashSet<>();

    private String topic = "t";

    private SampleRequest() {}

    /**
     * @param settings such as {@code acks=0 topics=null}; {@code none} is an empty list; {@code also=u} adds a topic
     */
    static ApiMessage of(ApiKey api, int version, String settings) {
        SampleRequest sample = new SampleRequest();
        Pattern.compile("(\\w+)=(\\S+)")
                .matcher(settings)
                .results()
                .forEach(pair -> sample.values.put(pair.group(1), pair.group(2)));
        while (true) {
            WireWriter out = new WireWriter(UnpooledByteBufAllocator.DEFAULT, 1_024);
            try {
                Class<?> type = Class.forName(ApiMessage.class.getPackageName() + "." + api.apiName() + "Request");
                ((ApiMessage) sample.message(type, type.getSimpleName())).write(out, version);
                return (ApiMessage) sample.message(type, type.getSimpleName());
            } catch (UnsupportedFieldException e) {
                if (!sample.missing.add(String.valueOf(e.getMessage()).split(" ", 2)[0])) {
                    throw e;
                }
            } catch (ReflectiveOperationException e) {
                throw new LinkageError("no request of " + api, e);
            } finally {
                out.release();
            }
        }
    }

    private Object message(Class<?> type, String path) throws ReflectiveOperationException {
        Object builder = type.getMethod("builder").invoke(null);
        for (RecordComponent field : type.getRecordComponents()) {
            String name = field.getName();
            boolean isNull = "null".equals(values.get(name));
            Object value = isNull ? null : value(field.getGenericType(), name);
            if ((isNull || value != null) && !missing.contains(path + "." + name)) {
                builder.getClass().getMethod(name, field.getType()).invoke(builder, value);
            }
        }
        return builder.getClass().getMethod("build").invoke(builder);
    }

    /** Null for the default. */
    private @Nullable Object value(Type type, String field) throws ReflectiveOperationException {
        String given = values.get(field);
        if (type instanceof ParameterizedType list) {
            Object element = "none".equals(given) || field.endsWith("Filter") || field.endsWith("Filters")
                    ? null
                    : value(list.getActualTypeArguments()[0], field);
            if (element != null
                    && values.containsKey("also")
                    && field.matches("(v3AndBelowT|t)opic(s|Data|Names)|resources")) {
                topic = values.get("also");
                Object second = Objects.requireNonNull(value(list.getActualTypeArguments()[0], field));
                topic = "t";
                return List.of(second, element);
            }
            return element == null ? List.of() : List.of(element);
        } else if (type == Records.class) {
            RecordBatch batch = "transactional".equals(given) ? Batches.inTransaction(1, 7, 0, 0) : Batches.of(1, 0);
            return new MemoryRecords(Unpooled.wrappedBuffer(batch.buffer()));
        } else if (given != null) {
            return parse(type, given);
        } else if (type == String.class) {
            return field.contains("ransactionalId") ? "x" : field.matches("group.*|key|coordinatorKeys") ? "g" : topic;
        } else if (type == Integer.class) {
            return 0;
        }
        return type instanceof Class<?> nested && nested.isMemberClass()
                ? message(nested, nested.getEnclosingClass().getSimpleName() + "." + nested.getSimpleName())
                : null;
    }

    private static Object parse(Type type, String text) {
        return switch (((Class<?>) type).getSimpleName()) {
            case "boolean" -> Boolean.valueOf(text);
            case "byte" -> Byte.valueOf(text);
            case "short" -> Short.valueOf(text);
            case "int" -> Integer.valueOf(text);
            case "long" -> Long.valueOf(text);
            case "Uuid" -> Uuid.parse(text);
            default -> text;
        };
    }
}
