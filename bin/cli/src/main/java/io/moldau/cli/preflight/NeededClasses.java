package io.moldau.cli.preflight;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The classes that a plug-in's code can reach and Moldau lacks. It follows the calls in the class files, from the
 * plug-in's methods into the classes that they create, and runs none of them. It does not follow reflection.
 */
final class NeededClasses {

    /** Of the broker itself, which a copy of its jar does not bring back. */
    static final String CORE = "kafka.";

    /** What Moldau brings is complete, apart from optional libraries. */
    private static final Pattern COMPLETE =
            Pattern.compile("^jrt:|/kafka-clients-[^/]*\\.jar!|!/(org/slf4j|org/xerial|net/jpountz|com/github/luben)/");

    /** The methods by which code asks whether a class exists. */
    private static final Pattern PROBE =
            Pattern.compile("(forName|loadClass|\\w*(Present|Available|Exists))\\(Ljava/lang/String;");

    private static final Pattern CLASS_NAME = Pattern.compile("(?:[a-z]\\w*+\\.){2,}+[A-Z][\\w$]*+");

    /**
     * A class that Moldau lacks.
     *
     * @param isDirect whether the plug-in's own packages use it, and not only a library, which may do without
     * @param atKafka its file in Kafka's class path
     */
    record Missing(String name, boolean isDirect, @Nullable URL atKafka) {}

    private final ClassLoader moldau;
    private final URLClassLoader kafka;
    private final String ownPackages;
    private final Set<String> optional;

    /** Empty for a class whose code is not followed. */
    private final Map<String, Optional<ClassFile>> files = new HashMap<>();

    private final Map<String, Missing> missing = new TreeMap<>();
    private final Set<String> reached = new HashSet<>();
    private final Set<String> created = new HashSet<>();
    private final Set<String> calledVirtually = new HashSet<>();

    /** By name and descriptor: the created classes with such a method that nothing has called so far. */
    private final Map<String, List<String>> uncalled = new HashMap<>();

    /** The packages of the classes that the code looks for by name, and so may do without. */
    private final Set<String> probed = new HashSet<>();

    private final Queue<Runnable> work = new ArrayDeque<>();

    private NeededClasses(ClassLoader moldau, URLClassLoader kafka, String plugin, Set<String> optional) {
        this.moldau = moldau;
        this.kafka = kafka;
        this.ownPackages = packageOf(plugin).replaceFirst("^([^/]+/[^/]+/).*", "$1");
        this.optional = optional;
        use(plugin, new ClassFile.Use(plugin, "<init>()V", false));
        while (!work.isEmpty()) {
            work.remove().run();
        }
    }

    /**
     * By their names. It continues through those that Kafka has, so that one run names all jars.
     *
     * @throws RuntimeException if a class file cannot be read
     */
    static List<Missing> of(String className, ClassLoader moldau, URLClassLoader kafka) {
        String plugin = className.replace('.', '/');
        // The first walk tells which packages are optional, and the second stays out of them.
        Set<String> optional = new NeededClasses(moldau, kafka, plugin, Set.of()).probed;
        return List.copyOf(new NeededClasses(moldau, kafka, plugin, optional).missing.values());
    }

    private static String packageOf(String type) {
        return type.substring(0, type.lastIndexOf('/') + 1);
    }

    private void use(String user, ClassFile.Use use) {
        String type = use.type();
        if (!files.containsKey(type)) {
            files.put(type, read(type));
            file(type).ifPresent(file -> {
                file.supertypes().forEach(parent -> use(type, new ClassFile.Use(parent, null, false)));
                reach(type, "<clinit>()V");
            });
        }
        if (user.startsWith(ownPackages)) {
            missing.computeIfPresent(type, (any, found) -> new Missing(found.name(), true, found.atKafka()));
        }
        String method = use.method();
        if (method == null) {
            return;
        }
        for (String owner : lineage(type)) {
            if (reach(owner, method)) {
                break;
            }
        }
        if (method.startsWith("<init>")) {
            create(type);
        }
        if (use.isVirtual() && calledVirtually.add(method)) {
            uncalled.getOrDefault(method, List.of()).forEach(owner -> reach(owner, method));
        }
    }

    private Optional<ClassFile> file(String type) {
        return files.getOrDefault(type, Optional.empty());
    }

    private Optional<ClassFile> read(String type) {
        String path = type + ".class";
        String name = type.replace('/', '.');
        URL url = moldau.getResource(path);
        if (url == null && !optional.contains(packageOf(type)) && loaded(type) == null) {
            url = kafka.findResource(path);
            missing.put(type, new Missing(name, false, url));
        }
        if (url == null
                || name.startsWith(CORE)
                || COMPLETE.matcher(url.toString()).find()) {
            return Optional.empty();
        }
        try (InputStream in = url.openStream()) {
            return Optional.of(ClassFile.parse(in.readAllBytes()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Without running its initializer. */
    private @Nullable Class<?> loaded(String type) {
        try {
            return Class.forName(type.replace('/', '.'), false, moldau);
        } catch (ClassNotFoundException | LinkageError e) {
            return null;
        }
    }

    /** The class and all its supertypes, as far as their files are followed. */
    private List<String> lineage(String type) {
        List<String> all = new ArrayList<>(List.of(type));
        for (int i = 0; i < all.size(); i++) {
            file(all.get(i)).map(ClassFile::supertypes).orElse(List.of()).stream()
                    .filter(parent -> !all.contains(parent))
                    .forEachOrdered(all::add);
        }
        return all;
    }

    /** Code that is not followed may call whatever overrides a method of its own. */
    private void create(String type) {
        if (!created.add(type)) {
            return;
        }
        List<String> lineage = lineage(type);
        Set<String> callbacks = new HashSet<>();
        lineage.stream().filter(each -> file(each).isEmpty()).forEach(each -> addMethods(loaded(each), callbacks));
        for (String owner : lineage) {
            for (String method :
                    file(owner).map(file -> file.methods().keySet()).orElse(Set.of())) {
                if (calledVirtually.contains(method) || callbacks.contains(method.substring(0, method.indexOf('(')))) {
                    reach(owner, method);
                } else {
                    uncalled.computeIfAbsent(method, any -> new ArrayList<>()).add(owner);
                }
            }
        }
    }

    private static void addMethods(@Nullable Class<?> type, Set<String> names) {
        if (type == null) {
            return;
        }
        try {
            for (Method method : type.getDeclaredMethods()) {
                names.add(method.getName());
            }
        } catch (LinkageError e) {
            return; // a class of Kafka's core that was copied without what it needs
        }
        addMethods(type.getSuperclass(), names);
        List.of(type.getInterfaces()).forEach(parent -> addMethods(parent, names));
    }

    /** Returns whether the class declares the method. */
    private boolean reach(String type, String method) {
        ClassFile.Code code = file(type).map(file -> file.methods().get(method)).orElse(null);
        if (code != null && reached.add(type + "." + method)) {
            work.add(() -> {
                code.uses().forEach(use -> use(type, use));
                if (code.uses().stream()
                        .anyMatch(use ->
                                PROBE.matcher(String.valueOf(use.method())).lookingAt())) {
                    code.texts().forEach(this::probe);
                }
            });
        }
        return code != null;
    }

    private void probe(String text) {
        String type = text.replace('.', '/');
        if (CLASS_NAME.matcher(text).matches() && !type.startsWith(ownPackages)) {
            probed.add(packageOf(type));
        }
    }
}
