package io.moldau.protocol.generator;

import io.moldau.protocol.generator.FieldType.ArrayOf;
import io.moldau.protocol.generator.FieldType.Primitive;
import io.moldau.protocol.generator.FieldType.StructOf;
import java.util.List;
import java.util.stream.Collectors;

/** Prints the method that reads a struct in one group of versions. */
final class ReadEmitter {

    private final Source out;
    private final CodecContext context;

    ReadEmitter(Source out, CodecContext context) {
        this.out = out;
        this.context = context;
    }

    void emit(Struct struct) {
        int version = context.version();
        out.blank();
        out.line("private static $ $(WireReader in) {", struct.name(), context.method("read", struct.name()));
        for (Field field : struct.untagged(version)) {
            if (field.type() instanceof ArrayOf array && array.element() != Primitive.INT32) {
                readList(field, array);
            } else {
                out.line("$ $ = $;", JavaTypes.declared(field), field.name(), value(field));
            }
        }
        if (context.isFlexible()) {
            readTags(struct.tagged(version));
        }
        String arguments = struct.fields().stream()
                .map(field -> field.versions().contains(version) ? field.name() : JavaTypes.defaultValue(field))
                .collect(Collectors.joining(", "));
        out.line("return new $($);", struct.name(), arguments);
        out.line("}");
    }

    /**
     * Prints a loop. For a method reference the JVM would generate a class at the first use of each list in each
     * version, on the loop that serves other clients as well.
     */
    private void readList(Field field, ArrayOf array) {
        // No field has an underscore in its name.
        String count = field.name() + "_count";
        String elements = field.name() + "_elements";
        String element = array.element() instanceof StructOf struct
                ? "%s.%s(in)".formatted(struct.name(), context.method("read", struct.name()))
                : single("in", "read", array.element());
        out.line("int $ = $;", count, length("in", array));
        out.line(
                "Object[] $ = in.beginList($, $, $);",
                elements,
                count,
                context.minBytes(array.element()),
                JavaTypes.heapBytes(array.element(), context.message()));
        out.line("for (int i = 0; i < $; i++) {", count);
        out.line("$ = WireReader.withElement($, $, i, $);", elements, elements, count, element);
        out.line("}");
        out.line(
                "$ $ = in.end$List($, $);",
                JavaTypes.declared(field),
                field.name(),
                context.isNullable(field) ? "Nullable" : "",
                elements,
                count);
    }

    private void readTags(List<Field> tagged) {
        if (tagged.isEmpty()) {
            out.line("in.skipTags();");
            return;
        }
        for (Field field : tagged) {
            out.line("$ $ = $;", JavaTypes.declared(field), field.name(), JavaTypes.defaultValue(field));
        }
        out.line("for (TaggedFields tags = in.readTags(); tags.next(); ) {");
        out.line("switch (tags.tag()) {");
        for (Field field : tagged) {
            out.line("case $ -> $ = $;", field.tag(), field.name(), value(field));
        }
        out.line("default -> tags.skip();");
        out.line("}").line("}");
    }

    private String value(Field field) {
        boolean nullable = context.isNullable(field);
        String read = nullable ? "readNullable" : "read";
        if (field.type() instanceof StructOf struct) {
            return "in.%sStruct(%d, %s)"
                    .formatted(read, JavaTypes.heapBytes(struct, context.message()), element(struct));
        }
        if (field.type() instanceof ArrayOf array) {
            if (array.element() == Primitive.INT32) {
                return "in." + read + "Int32List(" + length("in", array) + ")";
            }
            return "in.%sList(%s, %d, %d, %s)"
                    .formatted(
                            read,
                            length("in", array),
                            context.minBytes(array.element()),
                            JavaTypes.heapBytes(array.element(), context.message()),
                            element(array.element()));
        }
        return single("in", read, field.type());
    }

    private String element(FieldType type) {
        if (type instanceof StructOf struct) {
            return struct.name() + "::" + context.method("read", struct.name());
        }
        return JavaTypes.fixedBytes(type) > 0
                ? "WireReader::read" + JavaTypes.wireName((Primitive) type)
                : "element -> " + single("element", "read", type);
    }

    private String single(String from, String read, FieldType type) {
        return type instanceof FieldType.Named named
                ? "%s.read(%s, %d)".formatted(named.name(), from, context.version())
                : primitive(from, read, (Primitive) type);
    }

    private String primitive(String from, String read, Primitive type) {
        return switch (type) {
            case STRING, BYTES -> "%s.%s%s(%s)".formatted(from, read, JavaTypes.wireName(type), length(from, type));
            case RECORDS -> "Records.read(%s, %s)".formatted(from, length(from, type));
            default -> "%s.read%s()".formatted(from, JavaTypes.wireName(type));
        };
    }

    private String length(String from, FieldType type) {
        if (context.isCompact(type)) {
            return from + ".readCompactLength()";
        }
        return from + (type == Primitive.STRING ? ".readInt16()" : ".readInt32()");
    }
}
