package io.moldau.libraries;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.cmp.JarArchiveComparatorOptions.ClassPathMode;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiChangeStatus;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiCompatibilityChangeType;
import japicmp.model.JApiMethod;
import japicmp.model.JApiParameter;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Asks japicmp what breaks a program, compiled or as source, between an {@link ApiJar} and this build. */
final class ApiChanges {

    private final SortedSet<String> found = new TreeSet<>();

    private ApiChanges() {}

    /** A line for each break, such as {@code admin.Admin#topics() METHOD_REMOVED}. */
    static SortedSet<String> since(Path apiJar) throws IOException {
        List<String> now = List.of(System.getProperty("java.class.path").split(File.pathSeparator));
        List<String> then = new ArrayList<>(now);
        then.add(0, apiJar.toString());
        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.setClassPathMode(ClassPathMode.TWO_SEPARATE_CLASSPATHS);
        options.setOldClassPath(then);
        options.setNewClassPath(now);
        options.setNoAnnotations(true);
        options.setIncludeSynthetic(true); // a compiled program may call what is a bridge method now
        options.getIgnoreMissingClasses().setIgnoreAllMissingClasses(true);
        byte[] current = ApiJar.of(ApiJar.classesIn(apiJar), ApiChanges.class.getClassLoader());

        ApiChanges changes = new ApiChanges();
        new JarArchiveComparator(options)
                .compare(new JApiCmpArchive(apiJar.toFile(), "0"), new JApiCmpArchive(current, "1", "this build"))
                .forEach(changes::addClass);
        return changes.found;
    }

    private void addClass(JApiClass type) {
        String name = type.getFullyQualifiedName().substring("io.moldau.".length());
        add(name, type);
        if (type.getChangeStatus() == JApiChangeStatus.REMOVED) {
            return;
        }
        add(name, type.getSuperclass());
        type.getInterfaces().forEach(each -> add(name, each));
        type.getFields().forEach(field -> add(name + "#" + field.getName(), field));
        type.getConstructors().forEach(constructor -> addBehavior(name + "#new", constructor));
        for (JApiMethod method : type.getMethods()) {
            add(addBehavior(name + "#" + method.getName(), method), method.getReturnType());
        }
    }

    /** Returns the name with its parameters. */
    private String addBehavior(String name, JApiBehavior behavior) {
        String whole = behavior.getParameters().stream()
                .map(JApiParameter::getType)
                .map(type -> type.substring(type.lastIndexOf('.') + 1))
                .collect(Collectors.joining(",", name + "(", ")"));
        add(whole, behavior);
        behavior.getParameters().forEach(parameter -> add(whole, parameter));
        return whole;
    }

    private void add(String name, JApiCompatibility element) {
        element.getCompatibilityChanges().stream()
                .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
                // Callers and implementations of such a method link and compile as before.
                .filter(change -> change.getType() != JApiCompatibilityChangeType.METHOD_ABSTRACT_NOW_DEFAULT)
                .forEach(change -> found.add(name + " " + change.getType()));
    }
}
