package io.moldau.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.admin.Admin;
import io.moldau.config.ClientConfig;
import io.moldau.consumer.Consumer;
import io.moldau.process.ClassPaths;
import io.moldau.producer.Producer;
import io.moldau.protocol.api.TopicPartition;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** Compiles and runs programs that see the client libraries and the given dependencies, and nothing else of Moldau. */
final class LibraryPrograms {

    private final List<Path> classPath = new ArrayList<>();
    private final ClassLoader libraries;

    /** The dependencies are named by their artifact ids. */
    LibraryPrograms(List<String> dependencies) throws IOException {
        Stream.of(ClientConfig.class, TopicPartition.class, Producer.class, Consumer.class, Admin.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .forEach(location -> classPath.add(Path.of(URI.create(location.toString()))));
        for (String dependency : dependencies) {
            classPath.add(Stream.of(ClassPaths.moldau().split(File.pathSeparator))
                    .map(Path::of)
                    .filter(jar -> jar.getFileName().toString().matches(dependency + "-\\d.*"))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("Moldau does not depend on " + dependency)));
        }
        List<URL> urls = new ArrayList<>();
        for (Path entry : classPath) {
            urls.add(entry.toUri().toURL());
        }
        // Never closed: Netty's global thread outlives the last client, and may still load a class.
        libraries = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    /** Compiles the Java files of a directory against this build. */
    void compile(Path sources, Path classes, String... options) throws IOException {
        String path = classPath.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
        compileAgainst(path, sources, classes, options);
    }

    /** Compiles the Java files of a directory against a class path. */
    static void compileAgainst(String path, Path sources, Path classes, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-cp", path, "-d", classes.toString()));
        arguments.addAll(List.of(options));
        try (Stream<Path> files = Files.list(sources)) {
            files.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(arguments::add);
        }
        ByteArrayOutputStream messages = new ByteArrayOutputStream();
        int status =
                ToolProvider.getSystemJavaCompiler().run(null, messages, messages, arguments.toArray(String[]::new));
        assertThat(status).as("%s", messages.toString(UTF_8)).isZero();
    }

    /** Runs a main class in this JVM, and returns what it prints. */
    String run(Path classes, String mainClass, String... arguments) throws IOException, ReflectiveOperationException {
        PrintStream out = System.out;
        ClassLoader context = Thread.currentThread().getContextClassLoader();
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        Thread caller = Thread.currentThread();
        try (URLClassLoader program =
                new URLClassLoader(new URL[] {classes.toUri().toURL()}, libraries)) {
            caller.setContextClassLoader(program);
            System.setOut(new PrintStream(out, true, UTF_8) {
                @Override
                public void write(byte[] bytes, int offset, int length) {
                    // What is left of an earlier test may log meanwhile.
                    if (Thread.currentThread().equals(caller)) {
                        printed.write(bytes, offset, length);
                    } else {
                        super.write(bytes, offset, length);
                    }
                }
            });
            program.loadClass(mainClass).getMethod("main", String[].class).invoke(null, (Object) arguments);
        } finally {
            System.setOut(out);
            caller.setContextClassLoader(context);
        }
        return printed.toString(UTF_8);
    }
}
