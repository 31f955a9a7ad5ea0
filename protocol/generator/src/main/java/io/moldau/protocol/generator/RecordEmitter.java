package io.moldau.protocol.generator;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Prints the Java file of one message: its record, with a builder, codecs and nested records for its structs. */
final class RecordEmitter {

    private static final Map<String, String> IMPORTS = new TreeMap<>(Map.ofEntries(
            Map.entry("ApiKey", "io.moldau.protocol.api.ApiKey"),
            Map.entry("MemoryRecords", "io.moldau.protocol.record.MemoryRecords"),
            Map.entry("ErrorText", "io.moldau.protocol.wire.ErrorText"),
            Map.entry("InvalidFrameException", "io.moldau.protocol.wire.InvalidFrameException"),
            Map.entry("Message", "io.moldau.protocol.wire.Message"),
            Map.entry("Records", "io.moldau.protocol.record.Records"),
            Map.entry("TaggedFields", "io.moldau.protocol.wire.TaggedFields"),
            Map.entry("UnsupportedFieldException", "io.moldau.protocol.wire.UnsupportedFieldException"),
            Map.entry("Uuid", "io.moldau.protocol.wire.Uuid"),
            Map.entry("WireReader", "io.moldau.protocol.wire.WireReader"),
            Map.entry("WireSize", "io.moldau.protocol.wire.WireSize"),
            Map.entry("WireWriter", "io.moldau.protocol.wire.WireWriter"),
            Map.entry("Arrays", "java.util.Arrays"),
            Map.entry("List", "java.util.List"),
            Map.entry("Objects", "java.util.Objects"),
            Map.entry("IntConsumer", "java.util.function.IntConsumer"),
            Map.entry("Generated", "javax.annotation.processing.Generated"),
            Map.entry("Nullable", "org.jspecify.annotations.Nullable")));

    private final @Nullable Api api;
    private final MessageSchema message;
    private final Layouts layouts;
    private final Source out;

    private RecordEmitter(@Nullable Api api, MessageSchema message, Source out) {
        this.out = out;
        this.api = api;
        this.message = message;
        this.layouts = new Layouts(message);
    }

    /** For the request or the response of an API. */
    static RecordEmitter ofApi(Api api, MessageSchema message) {
        return new RecordEmitter(api, message, new Source());
    }

    /** For data without an API of its own. */
    static RecordEmitter ofData(MessageSchema message) {
        return new RecordEmitter(null, message, new Source());
    }

    /** The file of each type of a family, by name. A union is a sealed interface with a record for each case. */
    static Map<String, String> emit(Family family) {
        Map<String, String> files = new TreeMap<>();
        family.records().forEach(type -> files.put(type.name(), ofData(type).record("Message", -1, false)));
        family.unions().forEach((name, cases) -> files.put(name, union(name, cases)));
        files.replaceAll((name, body) -> withImports("." + family.name(), body));
        return files;
    }

    private static String union(String name, Map<Integer, MessageSchema> cases) {
        Source out = new Source();
        out.line("/** A byte with the kind of a case, then its fields. */");
        out.line("@Generated(\"$\")", Generate.class.getPackageName());
        out.line("public sealed interface $ extends Message {", name).blank();
        out.line("static $ read(WireReader in, int version) {", name);
        out.line("byte kind = in.readInt8();").line("return switch (kind) {");
        cases.forEach((kind, type) -> out.line("case $ -> $.read(in, version);", kind, type.name()));
        out.line("default -> throw new InvalidFrameException(\"unknown $ \" + kind);", name);
        out.line("};").line("}");
        cases.forEach((kind, type) -> new RecordEmitter(null, type, out.blank()).record(name, kind, false));
        return out.line("}").toString();
    }

    String emit() {
        return withImports("", record(api == null ? "Message" : "ApiMessage", -1, true));
    }

    /** @param kind of a case of a union; otherwise −1 */
    private String record(String supertype, int kind, boolean withBuilder) {
        Struct root = message.root();
        documentRoot();
        out.line("@Generated(\"$\")", Generate.class.getPackageName());
        openRecord(root, " implements " + supertype);
        firstVersions(root);
        dispatch(root, kind);
        codecs(root);
        if (api != null) {
            new ErrorCodesEmitter(out, message).emit(root);
            withThrottleTime(root);
        }
        new EqualityEmitter(out).emit(root);
        if (withBuilder) {
            new BuilderEmitter(out).emit(root);
        }
        for (Struct struct : message.structs().values()) {
            out.blank();
            out.line("/**");
            out.line(" * Part of {@link $}, in versions $.", message.name(), range(layouts.groups(struct)));
            document(struct.fields());
            out.line(" */");
            openRecord(struct, "");
            firstVersions(struct);
            if (isDefaultSomewhere(struct)) {
                out.blank();
                out.line("/** Every field at its default. */");
                out.line("public static final $ DEFAULT = builder().build();", struct.name());
            }
            codecs(struct);
            if (api != null) {
                new ErrorCodesEmitter(out, message).emit(struct);
            }
            new EqualityEmitter(out).emit(struct);
            new BuilderEmitter(out).emit(struct);
            out.line("}");
        }
        out.line("}");
        return out.toString();
    }

    private static String withImports(String subpackage, String body) {
        String imports = IMPORTS.entrySet().stream()
                .filter(entry -> body.matches("(?s).*\\b" + entry.getKey() + "\\b.*"))
                .map(Map.Entry::getValue)
                .sorted()
                .map(name -> "import " + name + ";\n")
                .collect(Collectors.joining());
        return "package io.moldau.protocol.message" + subpackage + ";\n\n" + imports + "\n" + body;
    }

    private void documentRoot() {
        String what = api == null
                ? "Data without an API of its own"
                : (message.equals(api.request()) ? "Request" : "Response") + " of {@link ApiKey#" + api.constant()
                        + "}";
        int flexibleFrom = message.flexibleFrom();
        out.line("/**");
        out.line(
                " * $, versions $$.",
                what,
                message.versions(),
                flexibleFrom > message.versions().high() ? "" : ", flexible from " + flexibleFrom);
        document(message.root().fields());
        out.line(" */");
    }

    private void document(List<Field> fields) {
        if (fields.isEmpty()) {
            return;
        }
        out.line(" *");
        for (Field field : fields) {
            out.line(" * @param $ $", field.name(), facts(field));
        }
    }

    private String facts(Field field) {
        StringBuilder text = new StringBuilder(schemaName(field.type()));
        if (!field.versions().equals(message.versions())) {
            text.append(", versions ").append(field.versions());
        }
        if (field.isTagged()) {
            text.append(", tag ").append(field.tag());
        }
        if (field.nullable().equals(field.versions())) {
            text.append(", may be null");
        } else if (!field.nullable().isEmpty()) {
            text.append(", may be null in versions ").append(field.nullable());
        }
        if (!field.defaultText().isEmpty()) {
            text.append(", default ").append(field.defaultText());
        }
        if (field.ignorable()) {
            text.append("; dropped in other versions");
        }
        return text.toString();
    }

    private static String schemaName(FieldType type) {
        if (type instanceof FieldType.ArrayOf array) {
            return "array of " + schemaName(array.element());
        }
        if (type instanceof FieldType.StructOf struct) {
            return "{@link " + struct.name() + "}";
        }
        return type instanceof FieldType.Named named
                ? "{@link " + named.name() + "}"
                : type.toString().toLowerCase(Locale.ROOT);
    }

    private static String range(List<Versions> groups) {
        return groups.isEmpty()
                ? "none"
                : new Versions(
                                groups.get(0).low(),
                                groups.get(groups.size() - 1).high())
                        .toString();
    }

    private void openRecord(Struct struct, String suffix) {
        if (struct.fields().isEmpty()) {
            out.line("public record $()$ {", struct.name(), suffix);
            return;
        }
        out.line("public record $(", struct.name());
        for (int i = 0; i < struct.fields().size(); i++) {
            Field field = struct.fields().get(i);
            String end = i + 1 < struct.fields().size() ? "," : "";
            out.line("$ $$", JavaTypes.declared(field), field.name(), end);
        }
        out.line(")$ {", suffix);
        cutErrorTexts(struct);
        if (api != null) {
            olderConstructor(struct, api.newerFrom());
        }
    }

    private void olderConstructor(Struct struct, int newerFrom) {
        List<Field> older = struct.fields().stream()
                .filter(field -> field.versions().low() < newerFrom)
                .toList();
        if (older.size() == struct.fields().size()) {
            return;
        }
        String parameters = older.stream()
                .map(field -> JavaTypes.declared(field) + " " + field.name())
                .collect(Collectors.joining(", "));
        String arguments = struct.fields().stream()
                .map(field -> older.contains(field) ? field.name() : JavaTypes.defaultValue(field))
                .collect(Collectors.joining(", "));
        out.blank().line("/** The fields of the versions from $ on have their defaults. */", newerFrom);
        out.line("public $($) {", struct.name(), parameters);
        out.line("this($);", arguments).line("}");
    }

    /** Constants for code that depends on whether the peer's version has a field. */
    private void firstVersions(Struct struct) {
        for (Field field : struct.fields()) {
            if (field.versions().low() > message.versions().low()) {
                String constant =
                        field.name().replaceAll("([a-z0-9])([A-Z])", "$1_$2").toUpperCase(Locale.ROOT);
                out.blank();
                out.line("/** The first version with {@code $}. */", field.name());
                out.line(
                        "public static final int $_SINCE = $;",
                        constant,
                        field.versions().low());
            }
        }
    }

    private void cutErrorTexts(Struct struct) {
        List<String> texts = struct.fields().stream()
                .map(Field::name)
                .filter(name -> name.toLowerCase(Locale.ROOT).endsWith("errormessage"))
                .toList();
        if (!texts.isEmpty()) {
            out.blank().line("public $ {", struct.name());
            texts.forEach(text -> out.line("$ = ErrorText.fit($);", text, text));
            out.line("}");
        }
    }

    private boolean isDefaultSomewhere(Struct struct) {
        return Stream.concat(Stream.of(message.root()), message.structs().values().stream())
                .flatMap(owner -> owner.fields().stream())
                .anyMatch(field -> field.type() instanceof FieldType.StructOf type
                        && type.name().equals(struct.name())
                        && !field.defaultsToNull());
    }

    /** The public methods of a message, which select the group of a version. */
    private void dispatch(Struct root, int kind) {
        out.blank();
        out.line("/** Reads the message and ignores bytes after it; record data stays a slice of the frame. */");
        out.line("$ static $ read(WireReader in, int version) {", kind < 0 ? "public" : "private", root.name());
        out.line("return switch (version) {");
        cases(root, group -> "readV" + group.low() + "(in)");
        out.line("};").line("}").blank();
        out.line("@Override").line("public void write(WireWriter out, int version) {");
        if (kind >= 0) {
            out.line("out.writeInt8((byte) $);", kind);
        }
        out.line("switch (version) {");
        cases(root, group -> "writeV" + group.low() + "(out)");
        out.line("}").line("}").blank();
        out.line("@Override").line("public int size(int version) {");
        out.line("return $switch (version) {", kind < 0 ? "" : "1 + ");
        cases(root, group -> {
            int fixed = context(group).fixedBytes(root);
            return fixed >= 0 ? Integer.toString(fixed) : "sizeV" + group.low() + "()";
        });
        out.line("};").line("}");
        if (api != null) {
            out.blank();
            out.line("@Override").line("public ApiKey apiKey() {");
            out.line("return ApiKey.$;", api.constant()).line("}");
        }
    }

    private void withThrottleTime(Struct root) {
        List<String> names = root.fields().stream().map(Field::name).toList();
        if (names.contains("throttleTimeMs")) {
            out.blank();
            out.line("@Override").line("public $ withThrottleTimeMs(int throttleTimeMs) {", root.name());
            out.line("return new $($);", root.name(), String.join(", ", names)).line("}");
        }
    }

    private void cases(Struct root, Function<Versions, String> call) {
        for (Versions group : layouts.groups(root)) {
            String labels = IntStream.rangeClosed(group.low(), group.high())
                    .mapToObj(Integer::toString)
                    .collect(Collectors.joining(", "));
            out.line("case $ -> $;", labels, call.apply(group));
        }
        out.line("default -> throw new IllegalArgumentException(\"$ has no version \" + version);", root.name());
    }

    private CodecContext context(Versions group) {
        return new CodecContext(message, layouts, group.low());
    }

    private void codecs(Struct struct) {
        for (Versions group : layouts.groups(struct)) {
            CodecContext context = context(group);
            new ReadEmitter(out, context).emit(struct);
            new WriteEmitter(out, context).emit(struct);
            new SizeEmitter(out, context).emit(struct);
        }
    }
}
