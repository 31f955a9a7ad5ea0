package io.moldau.protocol.generator;

import io.moldau.protocol.generator.FieldType.ArrayOf;
import io.moldau.protocol.generator.FieldType.StructOf;

/** One message in one version, for the codec emitters. The version represents its whole group. */
record CodecContext(MessageSchema message, Layouts layouts, int version) {

    boolean isFlexible() {
        return message.isFlexible(version);
    }

    /** Whether the length before a value of this type is a varint. */
    boolean isCompact(FieldType type) {
        return isFlexible() || (type == FieldType.Primitive.STRING && message.compactStrings());
    }

    boolean isNullable(Field field) {
        return field.nullable().contains(version);
    }

    /** A struct's method for this version, as in {@code readV4}. */
    String method(String verb, String struct) {
        return verb + "V" + layouts.groupOf(struct, version).low();
    }

    /** The name of a field in error messages. */
    String path(Struct struct, Field field) {
        return (struct.equals(message.root()) ? "" : message.name() + ".") + struct.name() + "." + field.name();
    }

    /** The smallest size of a value of this type on the wire. */
    int minBytes(FieldType type) {
        int fixed = JavaTypes.fixedBytes(type);
        if (fixed > 0) {
            return fixed;
        }
        if (type instanceof FieldType.Named) {
            return 1;
        }
        return type instanceof StructOf struct
                ? minBytes(message.struct(struct.name()))
                : JavaTypes.lengthBytes(type, isCompact(type));
    }

    private int minBytes(Struct struct) {
        int bytes = isFlexible() ? 1 : 0;
        for (Field field : struct.untagged(version)) {
            boolean marked = field.type() instanceof StructOf && isNullable(field);
            bytes += marked ? 1 : minBytes(field.type());
        }
        if (bytes == 0) {
            // An array of empty elements could claim any count without sending a byte.
            throw new IllegalArgumentException(struct.name() + " is empty in version " + version);
        }
        return bytes;
    }

    /** The size of every value of this type on the wire, or −1 if sizes differ. */
    int fixedBytes(FieldType type) {
        return type instanceof StructOf struct ? fixedBytes(message.struct(struct.name())) : JavaTypes.fixedBytes(type);
    }

    int fixedBytes(Struct struct) {
        if (!struct.tagged(version).isEmpty()) {
            return -1;
        }
        int bytes = isFlexible() ? 1 : 0;
        for (Field field : struct.untagged(version)) {
            int fixed = field.type() instanceof ArrayOf || isNullable(field) ? -1 : fixedBytes(field.type());
            if (fixed < 0) {
                return -1;
            }
            bytes += fixed;
        }
        return bytes;
    }
}
