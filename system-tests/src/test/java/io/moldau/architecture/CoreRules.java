package io.moldau.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.syntax.elements.GivenClassesConjunction;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Code outside the adapter packages must not read a clock, create random numbers, start threads, open files or take
 * locks.
 */
final class CoreRules {

    private static final Map<String, Set<String>> SYSTEM_CALLS = Map.of(
            "java.lang.System", Set.of("currentTimeMillis", "nanoTime", "getenv", "exit"),
            "java.lang.Math", Set.of("random"),
            "java.lang.Thread", Set.of("<init>", "start", "sleep", "ofVirtual", "ofPlatform"),
            "java.time.Instant", Set.of("now"),
            "java.time.Clock", Set.of("systemUTC", "systemDefaultZone", "system"),
            "java.time.LocalDateTime", Set.of("now"),
            "java.util.UUID", Set.of("randomUUID"),
            "java.util.Random", Set.of("<init>"),
            "java.util.SplittableRandom", Set.of("<init>"),
            "java.util.concurrent.CompletableFuture", Set.of("runAsync", "supplyAsync"));

    /** Addresses, and functions of text. */
    private static final Set<String> VALUES = Set.of(
            "java.net.InetSocketAddress",
            "java.net.InetAddress",
            "java.net.SocketAddress",
            "java.net.URI",
            "java.net.URLDecoder",
            "java.net.URLEncoder");

    private final String root;

    CoreRules(String root) {
        this.root = root;
    }

    List<ArchRule> all() {
        return List.of(
                timeRandomnessAndThreadsAreArguments(),
                diskAndNetworkAreArguments(),
                noLocks(),
                noSynchronizedMethods(),
                onlyChronicleMappingMapsFiles(),
                handlersAreStateless(),
                noPrinting());
    }

    private ArchRule timeRandomnessAndThreadsAreArguments() {
        return core().should()
                .accessTargetWhere(
                        describe("the target is a clock, a random generator or a thread", CoreRules::isSystemCall))
                .orShould()
                .dependOnClassesThat(belongToAnyOf(
                        java.util.concurrent.ThreadLocalRandom.class,
                        java.security.SecureRandom.class,
                        java.util.concurrent.Executors.class,
                        java.util.concurrent.ForkJoinPool.class,
                        java.util.Timer.class))
                .as("time, randomness and threads are arguments");
    }

    /** Addresses are values, and the core may pass on an open channel, but must not open or use one. */
    private ArchRule diskAndNetworkAreArguments() {
        return core().should()
                .dependOnClassesThat(resideInAnyPackage("java.nio.file..", "java.net..")
                        .and(describe("are no plain values", type -> !VALUES.contains(type.getName()))))
                .orShould()
                .dependOnClassesThat(belongToAnyOf(
                        java.io.File.class,
                        java.io.FileInputStream.class,
                        java.io.FileOutputStream.class,
                        java.io.RandomAccessFile.class))
                .orShould()
                .accessTargetWhere(describe(
                        "a channel is opened or used",
                        access -> access.getTargetOwner().isAssignableTo(java.nio.channels.Channel.class)
                                && access.getTargetOwner().getPackageName().startsWith("java.")))
                .as("disk and network are arguments");
    }

    private ArchRule noLocks() {
        return core().should()
                .dependOnClassesThat()
                .resideInAPackage("java.util.concurrent.locks..")
                .as("state has one owner: the core takes no locks");
    }

    private ArchRule noSynchronizedMethods() {
        return methods()
                .that()
                .areDeclaredInClassesThat(inCore())
                .should()
                .notHaveModifier(JavaModifier.SYNCHRONIZED)
                .as("state has one owner: the core has no synchronized method");
    }

    private ArchRule onlyChronicleMappingMapsFiles() {
        return noClasses()
                .that()
                .resideInAPackage(root + "..")
                .and()
                .haveSimpleNameNotContaining("ChronicleMapping")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("net.openhft..")
                .as("only ChronicleMapping depends on Chronicle");
    }

    private ArchRule handlersAreStateless() {
        return fields().that()
                .areDeclaredInClassesThat()
                .resideInAPackage(root + ".broker.api..")
                .and()
                .areDeclaredInClassesThat()
                .haveSimpleNameEndingWith("Handler")
                .should()
                .beFinal()
                .as("request handlers are stateless")
                .allowEmptyShould(true);
    }

    private ArchRule noPrinting() {
        return core().should()
                .accessField(System.class, "out")
                .orShould()
                .accessField(System.class, "err")
                .orShould()
                .callMethodWhere(describe(
                        "a stack trace is printed",
                        call -> call.getTarget().getName().equals("printStackTrace")
                                && assignableTo(Throwable.class).test(call.getTargetOwner())))
                .as("the core logs and never prints");
    }

    private GivenClassesConjunction core() {
        return noClasses().that(inCore());
    }

    /** All packages except the adapters, the command line (also an adapter) and the build-time generator. */
    private DescribedPredicate<JavaClass> inCore() {
        return resideInAnyPackage(
                        in("config"), in("protocol"), in("controller"), in("broker"), in("producer"), in("consumer"))
                .and(DescribedPredicate.not(resideInAnyPackage(
                        in("config.file"),
                        in("protocol.generator"),
                        in("protocol.runtime.system"),
                        in("protocol.security.sasl"),
                        in("protocol.security.system"),
                        in("protocol.transport.netty"),
                        in("broker.log.file"),
                        in("broker.tier.store"),
                        in("broker.inspect.query.h2"),
                        in("controller.store.zookeeper"))))
                .as("are in the core");
    }

    private String in(String name) {
        return root + "." + name + "..";
    }

    private static boolean isSystemCall(JavaAccess<?> access) {
        boolean isSeeded = access.getTarget().getFullName().equals("java.util.Random.<init>(long)");
        return !isSeeded
                && SYSTEM_CALLS
                        .getOrDefault(access.getTargetOwner().getName(), Set.of())
                        .contains(access.getTarget().getName());
    }
}
