package io.moldau.server;

import io.moldau.config.ConfigException;
import io.moldau.config.file.ForeignProviders;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * The class loader of the module of plug-ins and of the user's jars. They see the JDK, Moldau's classes, SLF4J and the
 * codecs, and none of Moldau's other libraries, so they may bring any version of those. Any thread.
 */
public final class PluginLoader extends URLClassLoader {

    /** Loads the module when a variable first names a config provider that is not built in. */
    public static final ForeignProviders CONFIG_PROVIDERS = PluginLoader::ask;

    private static final String MODULE = "io.moldau.plugins.";

    /** The codecs load native libraries, which one class loader at most can do. */
    private static final List<String> SHARED =
            List.of("io.moldau.", "org.slf4j.", "org.xerial.snappy.", "net.jpountz.", "com.github.luben.zstd.");

    private static @Nullable PluginLoader ofProcess;

    static {
        registerAsParallelCapable();
    }

    private final List<Path> entries;
    private final String places;

    private PluginLoader(List<Path> entries, String places) {
        super("plugins", entries.stream().map(Jars::url).toArray(URL[]::new), getPlatformClassLoader());
        this.entries = entries;
        this.places = places;
    }

    /**
     * The one loader of this process; the first call lists the jars.
     *
     * @throws ConfigException if the module is not installed
     */
    public static synchronized PluginLoader get() {
        if (ofProcess == null) {
            ofProcess = of(System.getProperty("java.class.path"), Objects.toString(System.getenv("CLASSPATH"), ""));
        }
        return ofProcess;
    }

    private static Map<String, Map<String, String>> ask(ForeignProviders.Question question) {
        ForeignProviders module;
        try {
            module = get().entry("KafkaConfigProviders", ForeignProviders.class);
        } catch (ConfigException e) {
            throw new ConfigException(question + ": " + e.getMessage(), e);
        }
        return module.ask(question);
    }

    static PluginLoader of(String ownClassPath, String usersClassPath) {
        Path home = Jars.home(ownClassPath)
                .orElseThrow(() -> new ConfigException(
                        "the settings name a plug-in, which only a process that moldau.jar has started can load"));
        Path module = home.resolve("lib/plugins");
        // First, so that a kafka-clients among the user's jars does not take the place of ours.
        List<Path> entries = new ArrayList<>(Jars.in(module));
        if (entries.isEmpty()) {
            throw new ConfigException("the settings name a plug-in, but " + module + " has no jars to run it with");
        }
        for (String entry : usersClassPath.split(File.pathSeparator, -1)) {
            if (entry.equals("*") || entry.endsWith(File.separator + "*")) {
                entries.addAll(Jars.in(Path.of(entry.substring(0, entry.length() - 1))));
            } else if (!entry.isEmpty()) {
                entries.add(Path.of(entry));
            }
        }
        // A checkout has its jar in bin/target.
        Path libs = (home.endsWith("bin/target") ? home.resolve("../..").normalize() : home).resolve("libs");
        entries.addAll(Jars.in(libs));
        return new PluginLoader(
                List.copyOf(entries),
                (usersClassPath.isEmpty() ? "CLASSPATH, which is not set," : "CLASSPATH=" + usersClassPath) + " and "
                        + libs.resolve("*"));
    }

    /**
     * A new instance of a public class of the module, by its constructor without arguments.
     *
     * @param name within the package {@code io.moldau.plugins}
     * @param type an interface of Moldau or of the JDK
     */
    public <T> T entry(String name, Class<T> type) {
        try {
            return loadClass(MODULE + name).asSubclass(type).getConstructor().newInstance();
        } catch (ReflectiveOperationException | LinkageError e) {
            Throwable cause = e instanceof InvocationTargetException thrown ? thrown.getTargetException() : e;
            throw new ConfigException("the jars in lib/plugins are not those of this release: " + cause, e);
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (name.startsWith(MODULE) || SHARED.stream().noneMatch(name::startsWith)) {
            return super.loadClass(name, resolve);
        }
        try {
            return PluginLoader.class.getClassLoader().loadClass(name);
        } catch (ClassNotFoundException e) {
            return super.loadClass(name, resolve); // such as an extension of SLF4J
        }
    }

    /** Where the user's classes are looked for, with the entries that Java passes over in silence. Opens the jars. */
    @Override
    public String toString() {
        List<String> flaws = entries.stream().flatMap(PluginLoader::flaw).toList();
        return flaws.isEmpty() ? places : places + " (" + String.join("; ", flaws) + ")";
    }

    private static Stream<String> flaw(Path entry) {
        if (Files.isDirectory(entry)) {
            return Stream.of();
        } else if (Files.notExists(entry)) {
            return Stream.of(entry + " does not exist");
        }
        try {
            new ZipFile(entry.toFile()).close();
            return Stream.of();
        } catch (IOException e) {
            return Stream.of(entry + " cannot be read as a jar: " + e.getMessage());
        }
    }
}
