package io.moldau.protocol.generator;

import java.util.List;

/** Prints the class that reads any request or response by its API, and has what a broker takes from the schemas. */
final class MessagesEmitter {

    private final List<Api> apis;
    private final Source out = new Source();

    MessagesEmitter(List<Api> apis) {
        this.apis = apis;
    }

    String emit() {
        out.line("package io.moldau.protocol.message;").blank();
        out.line("import io.moldau.protocol.api.ApiKey;");
        out.line("import io.moldau.protocol.wire.WireReader;");
        out.line("import javax.annotation.processing.Generated;");
        out.line("import org.jspecify.annotations.Nullable;").blank();
        out.line("/**");
        out.line(" * Reads messages whose API is known at run time only. Ignores bytes after a message, like Kafka:");
        out.line(" * librdkafka reserves space for the longest length of a list and leaves unused bytes at the end.");
        out.line(" */");
        out.line("@Generated(\"$\")", Generate.class.getPackageName());
        out.line("public final class Messages {").blank();
        out.line("private Messages() {}");
        reader("request", "Request");
        reader("response", "Response");
        failure();
        offer();
        out.line("}");
        return out.toString();
    }

    private void offer() {
        out.blank().line("/** The highest version that a broker offers beside older ones; -1 for none. */");
        out.line("public static int highestBesideOlderBrokers(ApiKey key) {");
        out.line("return switch (key) {");
        for (Api api : apis) {
            if (api.withheldFrom() <= api.versions().high()) {
                out.line(
                        "case $ -> $;",
                        api.constant(),
                        api.withheldFrom() > api.versions().low() ? api.withheldFrom() - 1 : -1);
            }
        }
        out.line("default -> key.highestOlderVersion();").line("};").line("}");
    }

    private void failure() {
        out.blank().line("/** A response that has only an error; null if some version has no field for its code. */");
        out.line("public static @Nullable ApiMessage failure(ApiKey key, short code, @Nullable String message) {");
        out.line("return switch (key) {");
        for (Api api : apis) {
            if (alwaysHas(api, "errorCode")) {
                out.line(
                        "case $ -> $Response.builder().errorCode(code)$.build();",
                        api.constant(),
                        api.name(),
                        alwaysHas(api, "errorMessage") ? ".errorMessage(message)" : "");
            }
        }
        out.line("default -> null;").line("};").line("}");
    }

    private static boolean alwaysHas(Api api, String name) {
        return api.response().root().fields().stream()
                .anyMatch(field -> field.name().equalsIgnoreCase(name)
                        && field.versions().contains(api.versions().low())
                        && field.versions().contains(api.versions().high()));
    }

    private void reader(String kind, String suffix) {
        out.blank().line("/** Reads the $ that follows the header. */", kind);
        out.line("public static ApiMessage read$(ApiKey key, WireReader in, int version) {", suffix);
        out.line("return switch (key) {");
        for (Api api : apis) {
            out.line("case $ -> $$.read(in, version);", api.constant(), api.name(), suffix);
        }
        out.line("};").line("}");
    }
}
