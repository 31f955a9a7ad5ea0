package io.moldau.libraries;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import javassist.bytecode.AccessFlag;
import javassist.bytecode.AttributeInfo;
import javassist.bytecode.ClassFile;
import javassist.bytecode.ExceptionsAttribute;
import javassist.bytecode.SignatureAttribute;
import org.jspecify.annotations.Nullable;

/** Makes the jar of a release's API: the public classes of the API packages and the types that they reach, without code. */
public final class ApiJar {

    /** The packages that docs/clients.md calls API, as directories. */
    private static final Set<String> PACKAGES = Set.of(
            "io/moldau/admin",
            "io/moldau/config",
            "io/moldau/consumer",
            "io/moldau/consumer/assignor",
            "io/moldau/embedded",
            "io/moldau/producer");

    /** What the API names of these is compared, but not what that names in turn: it leads to every request. */
    private static final Pattern INTERNAL =
            Pattern.compile("io/moldau/(controller|protocol/(message|record|runtime|transport|wire))/.*");

    private static final Pattern TYPE = Pattern.compile("L(io/moldau/[\\w/$]+)");
    private static final int VISIBLE = AccessFlag.PUBLIC | AccessFlag.PROTECTED;

    private ApiJar() {}

    /** Arguments: the jar to write, then the jars of the release. */
    public static void main(String[] args) throws IOException {
        List<URL> jars = new ArrayList<>();
        List<String> roots = new ArrayList<>();
        for (String name : List.of(args).subList(1, args.length)) {
            Path jar = Path.of(name);
            jars.add(jar.toUri().toURL());
            roots.addAll(classesIn(jar));
        }
        roots.removeIf(name -> !PACKAGES.contains(name.substring(0, Math.max(0, name.lastIndexOf('/')))));
        try (URLClassLoader release = new URLClassLoader(jars.toArray(URL[]::new), null)) {
            roots.removeIf(name -> !isPublic(name, release));
            Files.write(Path.of(args[0]), of(reachedFrom(roots, release), release));
        }
    }

    /** The names of a jar's classes, such as {@code io/moldau/admin/Admin}. */
    static List<String> classesIn(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream()
                    .map(ZipEntry::getName)
                    .filter(name -> name.endsWith(".class"))
                    .map(name -> name.substring(0, name.length() - ".class".length()))
                    .toList();
        }
    }

    /** A jar of those of the classes that {@code loader} has. */
    static byte[] of(Collection<String> names, ClassLoader loader) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream jar = new ZipOutputStream(bytes)) {
            for (String name : names) {
                ClassFile type = declarations(name, loader);
                if (type != null) {
                    ZipEntry entry = new ZipEntry(name + ".class");
                    entry.setTimeLocal(LocalDateTime.of(2026, 1, 1, 0, 0));
                    jar.putNextEntry(entry);
                    type.compact();
                    type.write(new DataOutputStream(jar));
                }
            }
        }
        return bytes.toByteArray();
    }

    /** Whether the class is public, and each class that it is nested in. */
    private static boolean isPublic(String name, ClassLoader loader) {
        ClassFile type = declarations(name, loader);
        int nested = name.lastIndexOf('$');
        return type != null
                && AccessFlag.isPublic(type.getAccessFlags())
                && (nested < 0 || isPublic(name.substring(0, nested), loader));
    }

    private static SortedSet<String> reachedFrom(List<String> roots, ClassLoader loader) {
        SortedSet<String> reached = new TreeSet<>();
        Deque<String> open = new ArrayDeque<>(roots);
        while (!open.isEmpty()) {
            String name = open.remove();
            ClassFile type = reached.add(name) ? declarations(name, loader) : null;
            if (type != null && !INTERNAL.matcher(name).matches()) {
                TYPE.matcher(signatures(type)).results().forEach(match -> open.add(match.group(1)));
                // The cases of a sealed result are nested in it, and no signature names them.
                type.getConstPool().getClassNames().stream()
                        .filter(nested -> nested.startsWith(name + "$") && isPublic(nested, loader))
                        .forEach(open::add);
            }
        }
        return reached;
    }

    /** The descriptors of all that a class declares, with type arguments, in one text. */
    private static String signatures(ClassFile type) {
        List<String> named = new ArrayList<>(List.of(type.getInterfaces()));
        named.add(type.getSuperclass());
        List<AttributeInfo> attributes = new ArrayList<>(type.getAttributes());
        StringBuilder text = new StringBuilder();
        type.getFields().forEach(field -> {
            text.append(field.getDescriptor());
            attributes.addAll(field.getAttributes());
        });
        type.getMethods().forEach(method -> {
            text.append(method.getDescriptor());
            attributes.addAll(method.getAttributes());
        });
        for (AttributeInfo attribute : attributes) {
            if (attribute instanceof SignatureAttribute generic) {
                text.append(generic.getSignature());
            } else if (attribute instanceof ExceptionsAttribute thrown) {
                named.addAll(List.of(thrown.getExceptions()));
            }
        }
        named.forEach(name -> text.append('L').append(name.replace('.', '/')).append(';'));
        return text.toString();
    }

    /** A class without code and without the members that a program cannot see; null if there is none of this name. */
    private static @Nullable ClassFile declarations(String name, ClassLoader loader) {
        try (InputStream in = loader.getResourceAsStream(name + ".class")) {
            if (in == null) {
                return null;
            }
            ClassFile type = new ClassFile(new DataInputStream(in));
            type.getFields().removeIf(field -> (field.getAccessFlags() & VISIBLE) == 0);
            type.getMethods().removeIf(method -> (method.getAccessFlags() & VISIBLE) == 0);
            type.getMethods().forEach(method -> method.removeCodeAttribute());
            // Javassist cannot renumber the constants of the other attributes.
            Set<String> kept = Set.of(SignatureAttribute.tag, ExceptionsAttribute.tag, "ConstantValue", "InnerClasses");
            type.getAttributes().removeIf(attribute -> !kept.contains(attribute.getName()));
            type.getFields().forEach(field -> field.getAttributes().removeIf(a -> !kept.contains(a.getName())));
            type.getMethods().forEach(method -> method.getAttributes().removeIf(a -> !kept.contains(a.getName())));
            return type;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
