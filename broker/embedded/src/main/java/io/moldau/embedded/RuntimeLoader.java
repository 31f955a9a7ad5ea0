package io.moldau.embedded;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.net.URL;
import java.security.CodeSource;
import java.util.Enumeration;
import java.util.function.Function;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * Loads the brokers and their libraries from a directory of this jar that is on no class path. They see the JDK and this
 * package, so they and the test may have any versions of Netty, Jackson or SLF4J. All clusters of a JVM share one loader.
 */
final class RuntimeLoader extends ClassLoader {

    private static final String HIDDEN = "META-INF/moldau/runtime/";
    private static final String API = "io.moldau.embedded.";
    private static final String RUNTIME = API + "runtime.";

    static {
        registerAsParallelCapable();
    }

    private static final RuntimeLoader INSTANCE = new RuntimeLoader();

    private final ClassLoader outer = RuntimeLoader.class.getClassLoader();

    /** Read directly where possible: the test's loader would search each of its jars for each class. */
    private final @Nullable ZipFile jar = ownJar();

    private RuntimeLoader() {
        super("moldau", getPlatformClassLoader());
    }

    @SuppressWarnings("unchecked") // the one class that both loaders know by name
    static EmbeddedCluster start(EmbeddedCluster.Plan plan) {
        Object starter;
        try {
            starter = INSTANCE.loadClass(RUNTIME + "Starter").getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the jar of moldau-embedded is incomplete", e);
        }
        return ((Function<EmbeddedCluster.Plan, EmbeddedCluster>) starter).apply(plan);
    }

    private static @Nullable ZipFile ownJar() {
        CodeSource source = RuntimeLoader.class.getProtectionDomain().getCodeSource();
        if (source == null || source.getLocation() == null) {
            return null;
        }
        try {
            return new ZipFile(new File(source.getLocation().toURI()));
        } catch (IOException | URISyntaxException | IllegalArgumentException e) {
            return null; // a directory, or a jar within a jar
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (name.startsWith(API) && !name.startsWith(RUNTIME)) {
            return outer.loadClass(name);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            // Before the JDK: its refusals are slow, and an agent may have put libraries on the boot class path.
            byte[] code = name.startsWith("java.") ? null : read(name);
            return code == null ? getParent().loadClass(name) : defineClass(name, code, 0, code.length);
        }
    }

    private byte @Nullable [] read(String name) throws ClassNotFoundException {
        String path = (name.startsWith(RUNTIME) ? "" : HIDDEN) + name.replace('.', '/') + ".class";
        try (InputStream in = open(path)) {
            return in == null ? null : in.readAllBytes();
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private @Nullable InputStream open(String path) throws IOException {
        if (jar == null) {
            return outer.getResourceAsStream(path);
        }
        ZipEntry entry = jar.getEntry(path);
        return entry == null ? null : jar.getInputStream(entry);
    }

    @Override
    public @Nullable URL getResource(String name) {
        return outer.getResource(HIDDEN + name);
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
        return outer.getResources(HIDDEN + name);
    }
}
