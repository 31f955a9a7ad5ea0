package io.moldau.protocol.generator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Reads schema files: one for each API, and in a subdirectory one for each kind of data. Each field is one line whose
 * first entry is its name and type:
 *
 * <pre>{@code
 * {"replicaId": "int32", "versions": "0-14", "default": -1}
 * {"rack": "string?", "default": null}
 * {"topics": "[FetchTopic]", "fields": [ ... ]}
 * }</pre>
 *
 * Without {@code versions} a field exists in all versions. With a question mark a field may be null in all of its
 * versions, with {@code "nullable": "7+"} only in some. The first field of a struct's type lists the struct's fields;
 * later fields only name the struct.
 *
 * <p>A file in {@code data/families} lists the {@code types} of a {@link Family}. A field may name any of them; it then
 * exists in all versions, unless it is an array. A type has {@code fields}, or is a union of {@code cases} such as
 * {@code {"Close": 1, "fields": [ ... ]}}. Entries named {@code about} are comments.
 *
 * <p>Before its fields an API names its {@link Trait traits}, and in {@code "betweenBrokers": "4+"} the versions that
 * brokers send to each other. {@code "newer": "13+"} names the versions that neither Kafka 3.9 nor Moldau 0.4.0 has:
 * brokers do not offer them beside those, only a call that requires one is sent in it, and each record has a constructor
 * without their fields. {@code "withheld": "1+"} has only the first of these effects.
 */
public final class SchemaReader {

    private static final ObjectMapper JSON = new ObjectMapper();

    /** The subdirectory with the schemas of data without an API of its own. */
    private static final String DATA = "data";

    private final Versions versions;
    private final int flexibleFrom;
    private final boolean compactStrings;
    private final List<String> family = new ArrayList<>();
    private final Map<String, Struct> structs = new LinkedHashMap<>();

    private SchemaReader(JsonNode json) {
        this.versions = Versions.parse(text(json, "versions"), -1);
        this.flexibleFrom = firstOf(json, "flexible", versions);
        this.compactStrings = json.path("compactStrings").asBoolean(false);
        json.path("types").forEach(type -> family.add(text(type, "name")));
    }

    /** Where the range of this name begins; beyond the last version without one. */
    private static int firstOf(JsonNode json, String name, Versions all) {
        return json.has(name) ? Versions.parse(text(json, name), all.high()).low() : all.high() + 1;
    }

    /** The schemas of all APIs in a directory, by key. */
    public static List<Api> readApis(Path directory) throws IOException {
        List<Api> apis = readAll(directory, SchemaReader::api);
        apis.sort(Comparator.comparingInt(Api::key));
        return apis;
    }

    /** The schemas of data in a subdirectory, by name; none if it does not exist. */
    public static List<MessageSchema> readData(Path directory) throws IOException {
        Path below = directory.resolve(DATA);
        List<MessageSchema> data = Files.exists(below) ? readAll(below, SchemaReader::data) : new ArrayList<>();
        data.sort(Comparator.comparing(MessageSchema::name));
        return data;
    }

    static List<Family> readFamilies(Path directory) throws IOException {
        Path below = directory.resolve(DATA).resolve("families");
        return Files.exists(below) ? readAll(below, SchemaReader::family) : List.of();
    }

    private static <T> List<T> readAll(Path directory, Function<JsonNode, T> reader) throws IOException {
        List<T> all = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".json")).toList()) {
                try {
                    all.add(reader.apply(JSON.readTree(file.toFile())));
                } catch (IllegalArgumentException e) {
                    throw new IOException(file + ": " + e.getMessage(), e);
                }
            }
        }
        return all;
    }

    private static Api api(JsonNode json) {
        String name = text(json, "name");
        MessageSchema request = new SchemaReader(json).message(name + "Request", json.path("request"));
        MessageSchema response = new SchemaReader(json).message(name + "Response", json.path("response"));
        Set<Trait> traits = EnumSet.noneOf(Trait.class);
        json.path("traits").forEach(word -> traits.add(Trait.named(word.asText())));
        int betweenBrokersFrom = firstOf(json, "betweenBrokers", request.versions());
        int newerFrom = firstOf(json, "newer", request.versions());
        return new Api(
                json.path("key").asInt(),
                name,
                betweenBrokersFrom,
                newerFrom,
                firstOf(json, "withheld", request.versions()),
                traits,
                request,
                response);
    }

    private static MessageSchema data(JsonNode json) {
        return new SchemaReader(json).message(text(json, "name"), json.path("fields"));
    }

    private static Family family(JsonNode json) {
        List<MessageSchema> records = new ArrayList<>();
        Map<String, Map<Integer, MessageSchema>> unions = new LinkedHashMap<>();
        for (JsonNode type : json.path("types")) {
            if (!type.has("cases")) {
                records.add(new SchemaReader(json).message(text(type, "name"), type.path("fields")));
            }
            for (JsonNode each : type.path("cases")) {
                String name = each.fieldNames().next();
                Map<Integer, MessageSchema> cases =
                        unions.computeIfAbsent(text(type, "name"), union -> new LinkedHashMap<>());
                if (cases.put(each.path(name).asInt(), new SchemaReader(json).message(name, each.path("fields")))
                        != null) {
                    throw new IllegalArgumentException(name + " has the kind of another case");
                }
            }
        }
        return new Family(text(json, "name"), records, unions);
    }

    private MessageSchema message(String name, JsonNode fields) {
        Struct root = struct(name, fields);
        return new MessageSchema(versions, flexibleFrom, compactStrings, root, structs);
    }

    private Struct struct(String name, JsonNode json) {
        List<Field> fields = new ArrayList<>();
        for (JsonNode field : json) {
            fields.add(field(field));
        }
        return new Struct(name, List.copyOf(fields));
    }

    private Field field(JsonNode json) {
        String name = json.fieldNames().next();
        String typeText = text(json, name);
        boolean nullableEverywhere = typeText.endsWith("?");
        FieldType type = type(nullableEverywhere ? typeText.substring(0, typeText.length() - 1) : typeText, json);
        Versions present = json.has("versions") ? Versions.parse(text(json, "versions"), versions.high()) : versions;
        Versions nullable = nullableEverywhere ? present : Versions.NONE;
        if (json.has("nullable")) {
            nullable = Versions.parse(text(json, "nullable"), versions.high());
        }
        if (type instanceof FieldType.Named && (!present.equals(versions) || !nullable.isEmpty() || json.has("tag"))) {
            throw new IllegalArgumentException(name + " has no default, so it cannot be absent");
        }
        return new Field(
                name,
                type,
                present,
                nullable,
                json.path("tag").asInt(-1),
                json.has("default") ? json.get("default").asText() : "",
                json.path("ignorable").asBoolean(false));
    }

    private FieldType type(String text, JsonNode json) {
        if (text.startsWith("[")) {
            return new FieldType.ArrayOf(type(text.substring(1, text.length() - 1), json));
        }
        if (!Character.isUpperCase(text.charAt(0))) {
            return FieldType.Primitive.valueOf(text.toUpperCase(Locale.ROOT));
        }
        if (family.contains(text)) {
            return new FieldType.Named(text);
        }
        if (json.has("fields")) {
            if (structs.containsKey(text)) {
                throw new IllegalArgumentException("struct " + text + " is defined twice");
            }
            // Added before its fields are read, so that structs stay in the order of appearance.
            structs.put(text, new Struct(text, List.of()));
            structs.put(text, struct(text, json.path("fields")));
        } else if (!structs.containsKey(text)) {
            throw new IllegalArgumentException("struct " + text + " has no fields");
        }
        return new FieldType.StructOf(text);
    }

    private static String text(JsonNode json, String name) {
        JsonNode value = json.get(name);
        if (value == null) {
            throw new IllegalArgumentException("no " + name);
        }
        return value.asText();
    }
}
