package io.moldau.sim;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.ref.Reference;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The state of all objects that one object reaches, to which they can return any number of times. A simulated world has
 * no threads, files or static state, so it can try many continuations of one beginning. The objects keep their
 * identities, which a copy would not. No other thread may use any of them.
 */
final class Savepoint {

    // Reflection cannot write the fields of the JDK's collections.
    private static final MethodHandle OFFSET = unsafe("objectFieldOffset", Field.class);
    private static final MethodHandle GET_BYTE = unsafe("getByte", Object.class, long.class);
    private static final MethodHandle PUT_BYTE = unsafe("putByte", Object.class, long.class, byte.class);
    private static final MethodHandle GET_OBJECT = unsafe("getObject", Object.class, long.class);
    private static final MethodHandle PUT_OBJECT = unsafe("putObject", Object.class, long.class, Object.class);

    private static final Map<Class<?>, Integer> BYTES = Map.of(
            boolean.class,
            1,
            byte.class,
            1,
            char.class,
            2,
            short.class,
            2,
            int.class,
            4,
            float.class,
            4,
            long.class,
            8,
            double.class,
            8);

    /** These are immutable, or belong to the JVM. */
    private static final List<Class<?>> SKIPPED = List.of(
            String.class,
            Enum.class,
            Class.class,
            ClassLoader.class,
            Member.class,
            MethodHandle.class,
            Thread.class,
            Reference.class,
            org.slf4j.Logger.class);

    /**
     * The fields of a class.
     *
     * @param captured those of a record or a lambda, which have no offsets
     * @param references the offsets of all others that refer to objects
     * @param bytes the offset of each byte of a number that may change
     */
    @SuppressWarnings("ArrayRecordComponent") // read for each of many thousand objects
    private record Layout(
            boolean isSkipped, boolean isMutable, List<Field> captured, long[] references, long[] bytes) {}

    private static final ClassValue<Layout> LAYOUTS = new ClassValue<>() {
        @Override
        protected Layout computeValue(Class<?> type) {
            return layoutOf(type);
        }
    };

    private interface Undo {
        void run() throws Throwable;
    }

    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>(1 << 16));
    private final Queue<Object> unsaved = new ArrayDeque<>();
    private final List<Undo> undos = new ArrayList<>();

    Savepoint(Object root) {
        try {
            for (reach(root); !unsaved.isEmpty(); ) {
                save(unsaved.remove());
            }
        } catch (Throwable e) {
            throw new IllegalStateException("cannot save " + root, e);
        }
    }

    void rollBack() {
        try {
            for (Undo undo : undos) {
                undo.run();
            }
        } catch (Throwable e) {
            throw new IllegalStateException("cannot roll back", e);
        }
    }

    private void reach(@Nullable Object object) {
        if (object != null && !LAYOUTS.get(object.getClass()).isSkipped() && seen.add(object)) {
            unsaved.add(object);
        }
    }

    private void save(Object object) throws Throwable {
        if (object.getClass().isArray()) {
            saveElements(object);
            return;
        } else if (object instanceof ByteBuffer buffer && buffer.isDirect() && !buffer.isReadOnly()) {
            ByteBuffer whole = buffer.duplicate().clear();
            byte[] content = new byte[whole.capacity()];
            whole.get(0, content);
            undos.add(() -> whole.put(0, content));
        }
        saveFields(object, LAYOUTS.get(object.getClass()));
    }

    private void saveElements(Object array) {
        int length = Array.getLength(array);
        Object copy = Array.newInstance(array.getClass().getComponentType(), length);
        System.arraycopy(array, 0, copy, 0, length);
        undos.add(() -> System.arraycopy(copy, 0, array, 0, length));
        if (array instanceof Object[] elements) {
            for (Object element : elements) {
                reach(element);
            }
        }
    }

    private void saveFields(Object object, Layout layout) throws Throwable {
        for (Field field : layout.captured()) {
            reach(field.get(object));
        }
        Object[] references = new Object[layout.references().length];
        for (int i = 0; i < references.length; i++) {
            references[i] = (Object) GET_OBJECT.invokeExact(object, layout.references()[i]);
            reach(references[i]);
        }
        byte[] bytes = new byte[layout.bytes().length];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) GET_BYTE.invokeExact(object, layout.bytes()[i]);
        }
        if (layout.isMutable()) {
            undos.add(() -> {
                for (int i = 0; i < references.length; i++) {
                    PUT_OBJECT.invokeExact(object, layout.references()[i], references[i]);
                }
                for (int i = 0; i < bytes.length; i++) {
                    PUT_BYTE.invokeExact(object, layout.bytes()[i], bytes[i]);
                }
            });
        }
    }

    private static Layout layoutOf(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            fields.addAll(List.of(each.getDeclaredFields()));
        }
        fields.removeIf(field -> Modifier.isStatic(field.getModifiers())
                || (isFinal(field) && field.getType().isPrimitive()));
        if (type.isRecord() || type.isHidden()) {
            fields.removeIf(field -> !field.trySetAccessible());
            return new Layout(fields.isEmpty(), false, fields, new long[0], new long[0]);
        }
        return new Layout(
                SKIPPED.stream().anyMatch(skipped -> skipped.isAssignableFrom(type)),
                !fields.stream().allMatch(Savepoint::isFinal),
                List.of(),
                fields.stream()
                        .filter(field -> !field.getType().isPrimitive())
                        .mapToLong(Savepoint::offsetOf)
                        .toArray(),
                fields.stream()
                        .flatMapToLong(field -> LongStream.range(0, BYTES.getOrDefault(field.getType(), 0))
                                .map(at -> offsetOf(field) + at))
                        .toArray());
    }

    private static boolean isFinal(Field field) {
        return Modifier.isFinal(field.getModifiers());
    }

    private static long offsetOf(Field field) {
        try {
            return (long) OFFSET.invokeExact(field);
        } catch (Throwable e) {
            throw new IllegalStateException("cannot locate " + field, e);
        }
    }

    private static MethodHandle unsafe(String method, Class<?>... parameters) {
        try {
            Class<?> type = Class.forName("sun.misc.Unsafe");
            Field instance = type.getDeclaredField("theUnsafe");
            instance.setAccessible(true);
            return MethodHandles.lookup()
                    .unreflect(type.getMethod(method, parameters))
                    .bindTo(instance.get(null));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this JDK lacks Unsafe." + method, e);
        }
    }
}
