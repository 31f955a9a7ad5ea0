package io.moldau.protocol.generator;

import io.moldau.protocol.generator.FieldType.ArrayOf;
import io.moldau.protocol.generator.FieldType.Primitive;
import io.moldau.protocol.generator.FieldType.StructOf;
import java.util.ArrayList;
import java.util.List;

/** Prints the method that computes a struct's size in one group of versions; a struct of constant size needs none. */
final class SizeEmitter {

    private final Source out;
    private final CodecContext context;

    SizeEmitter(Source out, CodecContext context) {
        this.out = out;
        this.context = context;
    }

    void emit(Struct struct) {
        if (context.fixedBytes(struct) >= 0) {
            return;
        }
        List<Field> tagged = struct.tagged(context.version());
        int constant = 0;
        List<Field> variable = new ArrayList<>();
        for (Field field : struct.untagged(context.version())) {
            int fixed = field.type() instanceof ArrayOf || context.isNullable(field)
                    ? -1
                    : context.fixedBytes(field.type());
            if (fixed >= 0) {
                constant += fixed;
            } else {
                variable.add(field);
            }
        }
        out.blank();
        out.line("private int $() {", context.method("size", struct.name()));
        // The number of tags always fits in one byte.
        out.line("int size = $;", constant + (context.isFlexible() ? 1 : 0));
        variable.forEach(this::add);
        for (Field field : tagged) {
            out.line("if ($) {", JavaTypes.differsFromDefault(field));
            out.line("size += WireSize.ofTagged($, $);", field.tag(), value(field));
            out.line("}");
        }
        out.line("return size;");
        out.line("}");
    }

    /** Prints a loop for a list whose elements differ in size, for the same reason as {@link ReadEmitter}. */
    private void add(Field field) {
        if (field.type() instanceof ArrayOf array && context.fixedBytes(array.element()) < 0) {
            String name = "this." + field.name();
            String element = name + ".get(i)";
            out.line("size += $;", count(name));
            out.line("for (int i = 0; $ != null && i < $.size(); i++) {", name, name);
            out.line(
                    "size += $;",
                    array.element() instanceof StructOf struct
                            ? struct(element, struct)
                            : single(element, array.element()));
            out.line("}");
        } else {
            out.line("size += $;", value(field));
        }
    }

    private String count(String list) {
        return context.isFlexible() ? "WireSize.ofCompactCount(" + list + ")" : "4";
    }

    /** The expression for the size of a field's value. */
    String value(Field field) {
        String name = "this." + field.name();
        boolean nullable = context.isNullable(field);
        if (field.type() instanceof StructOf struct) {
            // Kafka marks a null under a tag with another byte, so only a null that is left out is the same.
            if (nullable && field.isTagged() && !JavaTypes.defaultValue(field).equals("null")) {
                throw new IllegalArgumentException(field.name() + ": a tagged struct can be null only by default");
            }
            String size = struct(name, struct);
            return nullable ? "1 + (" + name + " == null ? 0 : " + size + ")" : size;
        }
        if (field.type() instanceof ArrayOf array) {
            return "%s + WireSize.ofElements(%s, %s)".formatted(count(name), name, element(array.element()));
        }
        int fixed = JavaTypes.fixedBytes(field.type());
        if (fixed > 0) {
            return Integer.toString(fixed);
        }
        if (field.type() == Primitive.RECORDS) {
            return "WireSize.of%s(Records.length(%s))".formatted(context.isFlexible() ? "Compact" : "Fixed", name);
        }
        return single(name, field.type());
    }

    private String single(String value, FieldType type) {
        return type instanceof Primitive primitive
                ? "WireSize.%s(%s)".formatted(method(primitive), value)
                : "%s.size(%d)".formatted(value, context.version());
    }

    private String struct(String name, StructOf struct) {
        int fixed = context.fixedBytes(struct);
        return fixed >= 0 ? Integer.toString(fixed) : name + "." + context.method("size", struct.name()) + "()";
    }

    private String element(FieldType type) {
        int fixed = context.fixedBytes(type);
        if (fixed >= 0) {
            return Integer.toString(fixed);
        }
        if (type instanceof FieldType.Named) {
            return "element -> " + single("element", type);
        }
        return type instanceof StructOf struct
                ? struct.name() + "::" + context.method("size", struct.name())
                : "WireSize::" + method((Primitive) type);
    }

    private String method(Primitive type) {
        return (context.isCompact(type) ? "ofCompact" : "of") + JavaTypes.wireName(type);
    }
}
