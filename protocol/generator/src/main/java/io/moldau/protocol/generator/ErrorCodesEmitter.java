package io.moldau.protocol.generator;

import io.moldau.protocol.generator.FieldType.ArrayOf;
import io.moldau.protocol.generator.FieldType.Primitive;
import java.util.Locale;

/** Prints the method that passes on every error code in a message, at any depth. */
final class ErrorCodesEmitter {

    private final Source out;
    private final MessageSchema message;

    ErrorCodesEmitter(Source out, MessageSchema message) {
        this.out = out;
        this.message = message;
    }

    void emit(Struct struct) {
        if (!hasErrorCodes(struct)) {
            return;
        }
        out.blank();
        if (struct.equals(message.root())) {
            out.line("@Override");
        }
        out.line("public void errorCodes(IntConsumer each) {");
        for (Field field : struct.fields()) {
            if (isErrorCode(field)) {
                out.line("each.accept($);", field.name());
            } else if (containsErrorCodes(field)) {
                visit(field);
            }
        }
        out.line("}");
    }

    private void visit(Field field) {
        if (field.isNullableInJava()) {
            out.line("if ($ != null) {", field.name());
        }
        if (field.type() instanceof ArrayOf) {
            out.line("for (var element : $) {", field.name());
            out.line("element.errorCodes(each);").line("}");
        } else {
            out.line("$.errorCodes(each);", field.name());
        }
        if (field.isNullableInJava()) {
            out.line("}");
        }
    }

    private boolean hasErrorCodes(Struct struct) {
        return struct.fields().stream().anyMatch(field -> isErrorCode(field) || containsErrorCodes(field));
    }

    private boolean containsErrorCodes(Field field) {
        String name = field.structName();
        return name != null && hasErrorCodes(message.struct(name));
    }

    private static boolean isErrorCode(Field field) {
        return field.name().toLowerCase(Locale.ROOT).endsWith("errorcode") && field.type() == Primitive.INT16;
    }
}
