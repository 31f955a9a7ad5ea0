package io.moldau.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchRule;
import java.util.Arrays;
import java.util.List;

/** The allowed dependencies between all packages below one root. */
final class LayerRules {

    private final String root;

    LayerRules(String root) {
        this.root = root;
    }

    List<ArchRule> all() {
        return List.of(
                moduleDependsOnlyOn("config"),
                moduleDependsOnlyOn("protocol", "config"),
                moduleDependsOnlyOn("controller", "config", "protocol"),
                moduleDependsOnlyOn("producer", "config", "protocol"),
                moduleDependsOnlyOn("consumer", "config", "protocol"),
                moduleDependsOnlyOn("broker", "config", "protocol", "controller"),
                moduleDependsOnlyOn("admin", "config", "protocol", "controller"),
                moduleDependsOnlyOn("report", "config", "protocol", "admin", "consumer", "producer"),
                onlyCommandsDependOnCommands(),
                nothingDependsOnTheGenerator(),
                onlyThePluginsKnowKafka(),
                brokerPackageDoesNotDependOn("log", "network", "api", "partition", "metadata", "metrics"),
                brokerPackageDoesNotDependOn("partition", "network", "api"),
                brokerPackageDoesNotDependOn("metadata", "network", "api", "partition", "log"),
                brokerPackageDoesNotDependOn("network", "api", "partition", "log", "metadata"),
                coordinatorsAndReplicationDoNotDependOnHandlers(),
                theCommitLogDoesNotDependOnWhatExaminesIt(),
                theBrokerAloneBuildsTheGraph(),
                theLogDoesNotDependOnTheNetwork(),
                theLogDoesNotDependOnItsStore(),
                thePartsOfTheLogDoNotDependOnIt(),
                policiesArePure(),
                datalogDependsOnTheJdkAlone(),
                theConsumersLoopDoesNotDependOnTheUsersThread(),
                noCycles(),
                noCyclesBelow("broker"),
                noCyclesBelow("controller"),
                noCyclesBelow("protocol"));
    }

    private ArchRule moduleDependsOnlyOn(String module, String... others) {
        String[] allowed = Arrays.copyOf(others, others.length + 1);
        allowed[others.length] = module;
        return classes()
                .that()
                .resideInAPackage(in(module))
                .should()
                .onlyDependOnClassesThat(outsideOrIn(allowed))
                .as(module + " depends only on " + List.of(others))
                .allowEmptyShould(true);
    }

    private ArchRule onlyCommandsDependOnCommands() {
        return noClasses()
                .that()
                .resideOutsideOfPackage(in("cli"))
                .should()
                .dependOnClassesThat()
                .resideInAPackage(in("cli"))
                .as("nothing depends on the command line");
    }

    private ArchRule theCommitLogDoesNotDependOnWhatExaminesIt() {
        return noClasses()
                .that()
                .resideInAnyPackage(
                        in("broker.log"),
                        in("broker.partition"),
                        in("broker.replication"),
                        in("broker.coordinator"),
                        in("broker.control"),
                        in("broker.network"))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(in("broker.snapshot"), in("broker.inspect"), in("broker.maintenance"))
                .as("the commit log depends on none of broker.snapshot, broker.inspect and broker.maintenance");
    }

    /** Neither is on a broker's class path. */
    private ArchRule onlyThePluginsKnowKafka() {
        return noClasses()
                .that()
                .resideOutsideOfPackage(in("plugins"))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("org.apache.kafka..", "kafka..", in("plugins"))
                .as("nothing outside of the module of plug-ins depends on it or on Kafka");
    }

    private ArchRule nothingDependsOnTheGenerator() {
        return noClasses()
                .that()
                .resideOutsideOfPackage(in("protocol.generator"))
                .should()
                .dependOnClassesThat()
                .resideInAPackage(in("protocol.generator"))
                .as("nothing depends on the message generator: it runs at build time");
    }

    private ArchRule brokerPackageDoesNotDependOn(String name, String... others) {
        return noClasses()
                .that()
                .resideInAPackage(in("broker." + name))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(Arrays.stream(others)
                        .map(other -> in("broker." + other))
                        .toArray(String[]::new))
                .as("broker." + name + " does not depend on " + List.of(others))
                .allowEmptyShould(true);
    }

    private ArchRule coordinatorsAndReplicationDoNotDependOnHandlers() {
        return noClasses()
                .that()
                .resideInAnyPackage(in("broker.coordinator"), in("broker.replication"), in("broker.control"))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(in("broker.network"), in("broker.api"))
                .as(
                        "coordinators, replica fetchers and broker.control depend neither on handlers nor on clients' connections");
    }

    private ArchRule theBrokerAloneBuildsTheGraph() {
        return noClasses()
                .that()
                .resideInAPackage(root + ".broker.*..")
                .and()
                .resideOutsideOfPackage(in("broker.parts"))
                .should()
                .dependOnClassesThat()
                .resideInAPackage(root + ".broker")
                .as("no package of the broker depends on the classes that build the broker")
                .allowEmptyShould(true);
    }

    private ArchRule theLogDoesNotDependOnTheNetwork() {
        return noClasses()
                .that()
                .resideInAPackage(in("broker.log"))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.netty..", "org.apache.curator..", "org.apache.zookeeper..")
                .as("broker.log depends neither on Netty nor on ZooKeeper")
                .allowEmptyShould(true);
    }

    private ArchRule theLogDoesNotDependOnItsStore() {
        return noClasses()
                .that()
                .resideInAPackage(root + ".broker.log")
                .should()
                .dependOnClassesThat()
                .resideInAPackage(in("broker.log.store"))
                .as("broker.log does not depend on broker.log.store, which opens and closes the logs")
                .allowEmptyShould(true);
    }

    private ArchRule thePartsOfTheLogDoNotDependOnIt() {
        return noClasses()
                .that()
                .resideInAPackage(root + ".broker.log.*..")
                .and()
                .resideOutsideOfPackage(in("broker.log.store"))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(root + ".broker.log", in("broker.log.store"))
                .as("the packages below broker.log, except the store, depend neither on the log nor on its store")
                .allowEmptyShould(true);
    }

    private ArchRule datalogDependsOnTheJdkAlone() {
        return classes()
                .that()
                .resideInAPackage(in("broker.inspect.rules.datalog"))
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(in("broker.inspect.rules.datalog"), "java..", "org.jspecify..")
                .as("the Datalog engine depends on the JDK alone");
    }

    private ArchRule policiesArePure() {
        return noClasses()
                .that()
                .resideInAPackage(in("controller.policy"))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "org.slf4j..",
                        in("protocol.runtime"),
                        in("controller.active"),
                        in("controller.membership"),
                        in("controller.publish"))
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName(root + ".controller.store.MetadataStore")
                .as("the controller's policies depend on no loop, store, publisher or logger");
    }

    private ArchRule theConsumersLoopDoesNotDependOnTheUsersThread() {
        return noClasses()
                .that()
                .resideInAnyPackage(
                        in("consumer.fetch"), in("consumer.group"), in("consumer.share"), in("consumer.assignor"))
                .should()
                .dependOnClassesThat()
                .resideInAPackage(root + ".consumer")
                .as("the consumer's loop does not depend on the classes of the user's thread");
    }

    private ArchRule noCycles() {
        return slices().matching(root + ".(**)").should().beFreeOfCycles().as("the packages form no cycle");
    }

    /** Counts each package of a module as one with all that lie below it. */
    private ArchRule noCyclesBelow(String module) {
        return slices().matching(root + "." + module + ".(*)..")
                .should()
                .beFreeOfCycles()
                .as("the packages of " + module + " form no cycle")
                .allowEmptyShould(true);
    }

    private DescribedPredicate<JavaClass> outsideOrIn(String... modules) {
        List<String> packages =
                Arrays.stream(modules).map(module -> root + "." + module).toList();
        return DescribedPredicate.describe("are not Moldau's or are in " + packages, type -> {
            String name = type.getPackageName();
            // The protocol's Row, under the name that the admin client was released with.
            boolean isRow = name.equals(root + ".broker.relations");
            return !isIn(name, root) || isRow || packages.stream().anyMatch(allowed -> isIn(name, allowed));
        });
    }

    private static boolean isIn(String name, String parent) {
        return name.equals(parent) || name.startsWith(parent + ".");
    }

    private String in(String name) {
        return root + "." + name + "..";
    }
}
