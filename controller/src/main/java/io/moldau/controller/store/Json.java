package io.moldau.controller.store;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The JSON of nodes. Fields are written in the order of their {@code put}, without blanks; unknown fields are ignored,
 * since newer brokers may add some.
 */
final class Json {

    /** Not a mapper, whose 400 classes would be a tenth of a broker's start. */
    private static final JsonFactory FACTORY = new JsonFactory();

    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private Json() {}

    /** An object that begins with the version of its format, as almost all nodes do. */
    static ObjectNode versioned(int version) {
        return object().put("version", version);
    }

    static ObjectNode object() {
        return NODES.objectNode();
    }

    static ArrayNode ints(List<Integer> values) {
        ArrayNode array = NODES.arrayNode(values.size());
        values.forEach(array::add);
        return array;
    }

    static byte[] bytes(ObjectNode node) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonParser tree = node.traverse();
                JsonGenerator out = FACTORY.createGenerator(bytes)) {
            tree.nextToken();
            out.copyCurrentStructure(tree);
        } catch (IOException e) {
            throw new IllegalStateException("a tree of plain values cannot fail to serialise", e);
        }
        return bytes.toByteArray();
    }

    /**
     * Parses an object.
     *
     * @param what names the node in error messages
     */
    static JsonNode parse(String what, byte[] data) {
        JsonNode root;
        try (JsonParser in = FACTORY.createParser(data)) {
            root = in.nextToken() == null ? NODES.missingNode() : read(in);
        } catch (IOException e) {
            throw new MalformedNodeException(what + " is not JSON", e);
        }
        if (!root.isObject()) {
            throw new MalformedNodeException(what + " is not a JSON object");
        }
        return root;
    }

    /** The value that begins at the current token. */
    private static JsonNode read(JsonParser in) throws IOException {
        return switch (in.currentToken()) {
            case START_OBJECT -> {
                ObjectNode object = object();
                while (in.nextToken() != JsonToken.END_OBJECT) {
                    String field = in.currentName();
                    in.nextToken();
                    object.set(field, read(in));
                }
                yield object;
            }
            case START_ARRAY -> {
                ArrayNode array = NODES.arrayNode();
                while (in.nextToken() != JsonToken.END_ARRAY) {
                    array.add(read(in));
                }
                yield array;
            }
            case VALUE_NUMBER_INT ->
                switch (in.getNumberType()) {
                    case INT -> NODES.numberNode(in.getIntValue());
                    case LONG -> NODES.numberNode(in.getLongValue());
                    default -> NODES.numberNode(in.getBigIntegerValue());
                };
            case VALUE_NUMBER_FLOAT -> NODES.numberNode(in.getDoubleValue());
            case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(in.getBooleanValue());
            case VALUE_STRING -> NODES.textNode(in.getText());
            default -> NODES.nullNode();
        };
    }

    static int requiredInt(String what, JsonNode parent, String field) {
        JsonNode node = parent.path(field);
        if (!node.canConvertToInt()) {
            throw new MalformedNodeException(what + " has no number " + field);
        }
        return node.intValue();
    }

    static String requiredText(String what, JsonNode parent, String field) {
        JsonNode node = parent.path(field);
        if (!node.isTextual()) {
            throw new MalformedNodeException(what + " has no text " + field);
        }
        return node.textValue();
    }

    static List<Integer> intList(String what, JsonNode array) {
        if (!array.isArray()) {
            throw new MalformedNodeException(what + " has no list of broker ids");
        }
        List<Integer> values = new ArrayList<>(array.size());
        for (JsonNode element : array) {
            if (!element.canConvertToInt()) {
                throw new MalformedNodeException(what + " has a broker id that is no number");
            }
            values.add(element.intValue());
        }
        return values;
    }
}
