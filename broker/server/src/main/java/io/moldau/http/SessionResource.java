package io.moldau.http;

import io.moldau.config.HttpConfig;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Tells the console who the visitor is and what the port offers. */
final class SessionResource implements Resource {

    static final List<String> PATH = List.of("api", "v1", "session");

    private final HttpConfig config;
    private final String csrf;

    SessionResource(HttpConfig config, String csrf) {
        this.config = config;
        this.csrf = csrf;
    }

    @Override
    public Reply get(Query query) {
        Map<String, @Nullable Object> document = new LinkedHashMap<>();
        document.put("login", false);
        document.put("mechanisms", List.of());
        document.put("user", null);
        document.put("csrf", csrf);
        document.put("actions", config.allowsActions());
        document.put("messages", config.showsMessages());
        return Reply.json(document);
    }
}
