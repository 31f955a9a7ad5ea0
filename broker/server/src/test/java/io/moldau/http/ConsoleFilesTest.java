package io.moldau.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class ConsoleFilesTest {

    /** Files that a page or a module names: links, scripts and imports. */
    private static final Pattern NAMED = Pattern.compile("(?:src=|href=|from |src: )['\"]([./][^'\"]*\\.[a-z]+)['\"]");

    private final ConsoleFiles files = new ConsoleFiles();

    @Test
    void everyFileThatTheConsoleNeedsIsServedWithItsType() {
        Set<String> seen = new TreeSet<>();
        Deque<String> waiting = new ArrayDeque<>(Set.of("/"));
        while (!waiting.isEmpty()) {
            String path = waiting.remove();
            if (seen.add(path)) {
                Reply reply = files.get(Query.parse(path));
                assertThat(reply.contentType()).as(path).startsWith(typeOf(path));
                if (!path.startsWith("/lib/")) {
                    Matcher named = NAMED.matcher(text(reply));
                    while (named.find()) {
                        waiting.add(named.group(1));
                    }
                }
            }
        }
        assertThat(seen)
                .contains("/app.js", "/messages.js", "/style.css", "/icon.svg", "/lib/preact.js", "/lib/uplot.js");
    }

    /** Such an import would need a map from names to files, which the content policy does not allow in the page. */
    @Test
    void librariesImportNothing() {
        assertThat(text(files.get(Query.parse("/lib/preact.js"))))
                .doesNotContain("import{", "from\"")
                .contains("export");
        assertThat(text(files.get(Query.parse("/lib/uplot.js")))).contains("export { uPlot as default }");
    }

    @Test
    void nothingElseIsServed() {
        for (String path : new String[] {
            "/../HttpPort.class",
            "/..%2f..%2fHttpPort.class",
            "/lib/preact.js/..",
            "/console",
            "/nosuch.js",
            "/lib/x.js"
        }) {
            assertThatThrownBy(() -> files.get(Query.parse(path)))
                    .as(path)
                    .isInstanceOfSatisfying(
                            HttpException.class,
                            refused -> assertThat(refused.status()).isEqualTo(HttpResponseStatus.NOT_FOUND));
        }
    }

    /** CVE-2026-22028: JSON can give an object the constructor null, but not undefined. */
    @Test
    void preactTakesNoJsonForAnElement() {
        assertThat(Pattern.compile("if\\(void 0!==\\w+\\.constructor\\)return null")
                        .matcher(text(files.get(Query.parse("/lib/preact.js"))))
                        .find())
                .isTrue();
    }

    private static String typeOf(String path) {
        return switch (path.substring(path.lastIndexOf('.') + 1)) {
            case "js" -> "text/javascript";
            case "css" -> "text/css";
            case "svg" -> "image/svg+xml";
            default -> "text/html";
        };
    }

    private static String text(Reply reply) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            reply.body().writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toString(StandardCharsets.UTF_8);
    }
}
