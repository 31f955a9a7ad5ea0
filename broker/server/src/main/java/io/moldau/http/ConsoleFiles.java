package io.moldau.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** Serves the web console's pages, styles and modules from the class path. */
final class ConsoleFiles implements Resource {

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "svg", "image/svg+xml");

    /** Allows a dot only before the extension, which prevents path traversal. */
    private static final Pattern OWN = Pattern.compile("/[a-z-]+\\.(html|css|js|svg)");

    /** Files of other projects, by the path at which the console's modules import them. */
    private static final Map<String, String> LIBRARIES = Map.of(
            "/lib/preact.js", webJar("preact", "dist/preact.module.js"),
            "/lib/uplot.js", webJar("uplot", "dist/uPlot.esm.js"),
            "/lib/uplot.css", webJar("uplot", "dist/uPlot.min.css"));

    private final Map<String, byte[]> read = new ConcurrentHashMap<>();

    @Override
    public Reply get(Query query) {
        String path = query.path().isEmpty() ? "/index.html" : query.shown();
        String file = LIBRARIES.getOrDefault(path, OWN.matcher(path).matches() ? "/io/moldau/http/console" + path : "");
        if (file.isEmpty() || ConsoleFiles.class.getResource(file) == null) {
            throw HttpException.notFound("there is nothing at " + path + "; the API is at /api/v1");
        }
        byte[] bytes = read.computeIfAbsent(file, ConsoleFiles::read);
        return Reply.ok(
                TYPES.getOrDefault(path.substring(path.lastIndexOf('.') + 1), "application/octet-stream"),
                out -> out.write(bytes));
    }

    private static byte[] read(String file) {
        try (InputStream in = ConsoleFiles.class.getResourceAsStream(file)) {
            return in == null ? new byte[0] : in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The path inside a web jar has the library's version, which the build chooses. */
    private static String webJar(String library, String file) {
        Properties artifact = new Properties();
        String name = "/META-INF/maven/org.webjars.npm/" + library + "/pom.properties";
        try (InputStream in = ConsoleFiles.class.getResourceAsStream(name)) {
            if (in == null) {
                throw new IllegalStateException("no web jar of " + library + " on the class path");
            }
            artifact.load(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return "/META-INF/resources/webjars/" + library + "/" + artifact.getProperty("version") + "/" + file;
    }
}
