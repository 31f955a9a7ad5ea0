package io.moldau.plugin;

import com.example.plugins.Recorder;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.spi.ToolProvider;

/** The plug-ins of {@code com.example.plugins} as a user has them, in a jar, and what they have recorded. */
public final class OwnPlugins {

    private static final String JAR = pack();

    private OwnPlugins() {}

    /** The jar, for {@link BrokerProcess#withPlugins}. */
    public static String jar() {
        return JAR;
    }

    /** The lines that the {@link Recorder} of this name has written so far, in all processes of a broker. */
    public static List<String> calls(BrokerProcess broker, String name) {
        Path file = broker.directory().resolve(name + ".calls");
        try {
            return Files.exists(file) ? Files.readAllLines(file) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String pack() {
        URI location = URI.create(Recorder.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString());
        Path directory = BrokerFixture.freshDirectory("OwnPlugins");
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        String jar = directory.resolve("own-plugins.jar").toString();
        String classes = Path.of(location).toString();
        int exit = ToolProvider.findFirst("jar")
                .orElseThrow()
                .run(System.out, System.err, "--create", "--file", jar, "-C", classes, "com/example/plugins");
        if (exit != 0) {
            throw new IllegalStateException("jar ended with " + exit);
        }
        return jar;
    }
}
