package io.moldau.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.plugin.Plugins;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

class PluginLoaderTest {

    @TempDir
    private Path home;

    private void jars(String... names) throws IOException {
        for (String name : names) {
            Files.createDirectories(home.resolve(name).getParent());
            new ZipOutputStream(Files.newOutputStream(home.resolve(name))).close();
        }
    }

    private PluginLoader loader(String... classPath) {
        return PluginLoader.of(
                "other.jar" + File.pathSeparator + home.resolve("moldau.jar"),
                String.join(File.pathSeparator, classPath));
    }

    @Test
    void looksInTheModuleThenInTheClassPathThenInLibs() throws IOException {
        jars(
                "lib/plugins/m.jar",
                "libs/l.jar",
                "libs/README",
                "many/b.JAR",
                "many/a.jar",
                "one.jar",
                "classes/X.class");

        try (PluginLoader loader = loader(home + "/many/*", "", home + "/one.jar", home + "/classes", "/absent/*")) {
            assertThat(Stream.of(loader.getURLs()).map(URL::getPath))
                    .map(path -> path.substring(home.toString().length() + 1))
                    .containsExactly(
                            "lib/plugins/m.jar", "many/a.jar", "many/b.JAR", "one.jar", "classes/", "libs/l.jar");
            assertThat(loader.toString()).contains(home + "/many/*", home + "/libs/*");
        }
    }

    @Test
    void namesTheEntriesThatItCannotRead() throws IOException {
        jars("lib/plugins/m.jar", "libs/good.jar", "classes/X.class");
        Files.writeString(home.resolve("libs/cut.jar"), "PK");

        try (PluginLoader loader = loader(home + "/absent.jar", home + "/classes")) {
            assertThat(loader.toString())
                    .contains(home + "/absent.jar does not exist", home + "/libs/cut.jar cannot be read as a jar")
                    .doesNotContain("good.jar", "classes cannot");
        }
    }

    @Test
    void showsMoldauAndSlf4jButNoOtherLibrary() throws Exception {
        jars("lib/plugins/m.jar");

        try (PluginLoader loader = loader()) {
            assertThat(loader.loadClass(Plugins.class.getName())).isSameAs(Plugins.class);
            assertThat(loader.loadClass(Logger.class.getName())).isSameAs(Logger.class);
            assertThat(loader.loadClass("javax.security.sasl.Sasl")).isNotNull();
            assertThatThrownBy(() -> loader.loadClass("io.netty.buffer.ByteBuf"))
                    .isInstanceOf(ClassNotFoundException.class);
            assertThatThrownBy(() -> loader.entry("KafkaPlugins", Plugins.class))
                    .hasMessageContaining("not those of this release");
        }
    }

    @Test
    void saysThatTheModuleIsMissing() {
        assertThatThrownBy(this::loader).hasMessageContaining(home + "/lib/plugins has no jars");
        assertThatThrownBy(() -> PluginLoader.of("other.jar", "")).hasMessageContaining("moldau.jar");
    }
}
