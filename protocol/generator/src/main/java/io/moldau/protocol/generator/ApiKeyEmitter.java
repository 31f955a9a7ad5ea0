package io.moldau.protocol.generator;

import java.util.List;

/** Prints the enum of all APIs. */
final class ApiKeyEmitter {

    private final List<Api> apis;
    private final Source out = new Source();

    ApiKeyEmitter(List<Api> apis) {
        this.apis = apis;
    }

    String emit() {
        out.line("package io.moldau.protocol.api;").blank();
        out.line("import javax.annotation.processing.Generated;");
        out.line("import org.jspecify.annotations.Nullable;").blank();
        out.line("/** The supported APIs, with their ids on the wire and the versions that have a codec. */");
        out.line("@Generated(\"$\")", Generate.class.getPackageName());
        out.line("public enum ApiKey {");
        for (int i = 0; i < apis.size(); i++) {
            Api api = apis.get(i);
            out.line(
                    "$($, \"$\", $, $, $, $, $, $)$",
                    api.constant(),
                    api.key(),
                    api.name(),
                    api.versions().low(),
                    api.versions().high(),
                    api.flexibleFrom(),
                    api.betweenBrokersFrom(),
                    api.newerFrom(),
                    api.traits().stream().mapToInt(Trait::bit).sum(),
                    i + 1 < apis.size() ? "," : ";");
        }
        int highest = apis.get(apis.size() - 1).key();
        out.blank().line("private static final @Nullable ApiKey[] BY_ID = new @Nullable ApiKey[$];", highest + 1);
        out.blank().line("static {").line("for (ApiKey key : values()) {").line("BY_ID[key.id] = key;");
        out.line("}").line("}").blank();
        out.line("private final short id;");
        out.line("private final String apiName;");
        out.line("private final short lowestVersion;");
        out.line("private final short highestVersion;");
        out.line("private final int flexibleFrom;");
        out.line("private final int betweenBrokersFrom;");
        out.line("private final int newerFrom;");
        out.line("private final int traits;").blank();
        out.line("ApiKey(int id, String apiName, int lowestVersion, int highestVersion, int flexibleFrom,"
                + " int betweenBrokersFrom, int newerFrom, int traits) {");
        out.line("this.id = (short) id;");
        out.line("this.apiName = apiName;");
        out.line("this.lowestVersion = (short) lowestVersion;");
        out.line("this.highestVersion = (short) highestVersion;");
        out.line("this.flexibleFrom = flexibleFrom;");
        out.line("this.betweenBrokersFrom = betweenBrokersFrom;");
        out.line("this.newerFrom = newerFrom;");
        out.line("this.traits = traits;").line("}");
        method(
                "The API with this id, or null",
                "static @Nullable ApiKey byId(int id)",
                "id >= 0 && id < BY_ID.length ? BY_ID[id] : null");
        method("The API key in request headers", "short id()", "id");
        method("The name in Kafka's protocol guide, as in {@code LeaderAndIsr}", "String apiName()", "apiName");
        method("The first version that has a codec", "short lowestVersion()", "lowestVersion");
        method("The last version that has a codec", "short highestVersion()", "highestVersion");
        method(
                "The last version below those that the schema calls newer than Kafka 3.9 and Moldau 0.4.0",
                "int highestOlderVersion()",
                "newerFrom - 1");
        method(
                "Whether this version has a codec",
                "boolean hasVersion(int version)",
                "lowestVersion <= version && version <= highestVersion");
        method(
                "Whether this version has compact lengths and tagged fields",
                "boolean isFlexible(int version)",
                "version >= flexibleFrom");
        method(
                "Whether brokers send this version to each other, and producers and consumers do not",
                "boolean isBetweenBrokers(int version)",
                "version >= betweenBrokersFrom");
        for (Trait trait : Trait.values()) {
            method(trait.doc(), "boolean " + trait.method() + "()", "(traits & " + trait.bit() + ") != 0");
        }
        out.line("}");
        return out.toString();
    }

    private void method(String what, String signature, String value) {
        out.blank()
                .line("/** $. */", what)
                .line("public $ {", signature)
                .line("return $;", value)
                .line("}");
    }
}
