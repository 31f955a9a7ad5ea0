package io.moldau.cli.kafka;

import io.moldau.admin.AclAdmin;
import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.cli.acl.OperationOptions;
import io.moldau.cli.acl.ResourceOptions;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.security.acl.AclBinding;
import io.moldau.protocol.security.acl.AclEntry;
import io.moldau.protocol.security.acl.AclFilter;
import io.moldau.protocol.security.acl.AclOperation;
import io.moldau.protocol.security.acl.PatternType;
import io.moldau.protocol.security.acl.PermissionType;
import io.moldau.protocol.security.acl.ResourcePattern;
import io.moldau.protocol.security.acl.ResourceType;
import io.moldau.report.Untrusted;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kafka-acls}. */
@Command(description = "Lists, adds and removes ACLs, with the options and the output of Kafka's tool.")
public final class KafkaAcls extends KafkaCommand {

    @Option(names = "--list", description = "List ACLs")
    private boolean list;

    @Option(names = "--add", description = "Add ACLs")
    private boolean add;

    @Option(names = "--remove", description = "Remove ACLs; without principals, all ACLs of the resources")
    private boolean remove;

    @Mixin
    private ResourceOptions resources = new ResourceOptions();

    @Option(
            names = "--resource-pattern-type",
            paramLabel = "<type>",
            description = "literal (default) or prefixed; to list or remove also any or match")
    private PatternType patternType = PatternType.LITERAL;

    @Mixin
    private OperationOptions operations = new OperationOptions();

    @Option(names = "--idempotent", description = "With --producer: IdempotentWrite on the cluster as well")
    private boolean idempotent;

    @Option(
            names = "--allow-principal",
            paramLabel = "<principal>",
            description = "A principal to allow, such as User:alice")
    private List<String> allowed = List.of();

    @Option(names = "--deny-principal", paramLabel = "<principal>", description = "A principal to deny")
    private List<String> denied = List.of();

    @Option(names = "--allow-host", paramLabel = "<address>", description = "An IP address to allow (default: any)")
    private List<String> allowedHosts = List.of();

    @Option(names = "--deny-host", paramLabel = "<address>", description = "An IP address to deny (default: any)")
    private List<String> deniedHosts = List.of();

    @Option(names = "--principal", paramLabel = "<principal>", description = "List the ACLs of this principal only")
    private List<String> principalFilter = List.of();

    @Option(names = "--force", description = "Remove without asking")
    private boolean force;

    /** A command that writes to {@code console}. */
    public KafkaAcls(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    int run(Admin admin, Console console) {
        checkOptions();
        try {
            if (list) {
                list(admin.acls(), console);
            } else if (add) {
                add(admin.acls(), console);
            } else {
                remove(admin.acls(), console);
            }
            return 0;
        } catch (ApiException e) {
            console.out().println("Error while executing ACL command: " + Untrusted.visible(ErrorNames.describe(e)));
            return 1;
        }
    }

    private void checkOptions() {
        boolean hasRole = operations.isProducer() || operations.isConsumer();
        boolean denies = !denied.isEmpty() || !deniedHosts.isEmpty();
        List<ResourceType> types = resources.patterns(patternType).stream()
                .map(ResourcePattern::type)
                .toList();
        refuseIf(
                Stream.of(list, add, remove).filter(given -> given).count() != 1,
                "give one of --list, --add and --remove");
        refuseIf(
                list && (hasRole || denies || !allowed.isEmpty() || !allowedHosts.isEmpty()),
                "--list selects by resources and --principal only");
        refuseIf(!list && !principalFilter.isEmpty(), "--principal needs --list");
        refuseIf(hasRole && denies, "--producer and --consumer can only allow");
        refuseIf(hasRole && !types.contains(ResourceType.TOPIC), "--producer and --consumer need --topic");
        refuseIf(operations.isConsumer() && !types.contains(ResourceType.GROUP), "--consumer needs --group");
        refuseIf(
                hasRole
                        && !operations.isProducer()
                        && (types.contains(ResourceType.CLUSTER) || types.contains(ResourceType.TRANSACTIONAL_ID)),
                "--consumer takes neither --cluster nor --transactional-id");
        refuseIf(idempotent && !operations.isProducer(), "--idempotent needs --producer");
        refuseIf(add && !patternType.isSpecific(), "--add needs the pattern type literal or prefixed");
        refuseIf(add && allowed.isEmpty() && denied.isEmpty(), "--add needs --allow-principal or --deny-principal");
        // Kafka's tool ignores --cluster in this case, and the same script must not change more ACLs with ours.
        refuseIf(
                !list && !hasRole && patternType != PatternType.LITERAL && types.contains(ResourceType.CLUSTER),
                "--cluster needs the pattern type literal");
    }

    private static void refuseIf(boolean isWrong, String message) {
        if (isWrong) {
            throw new Failure(message);
        }
    }

    private void list(AclAdmin admin, Console console) {
        List<AclBinding> found = resources.list(admin, patternType);
        if (principalFilter.isEmpty()) {
            print(found.stream(), console);
        }
        for (String principal : principals(principalFilter)) {
            console.out().println("ACLs for principal `" + principal + "`");
            print(found.stream().filter(acl -> acl.entry().principal().equals(principal)), console);
        }
    }

    private static void print(Stream<AclBinding> acls, Console console) {
        acls.collect(Collectors.groupingBy(AclBinding::pattern, TreeMap::new, Collectors.toList()))
                .forEach((pattern, own) ->
                        console.out().println("Current ACLs for resource " + text(pattern) + ":" + text(own)));
    }

    private void add(AclAdmin admin, Console console) {
        aclsByPattern().forEach((pattern, acls) -> {
            console.out().println("Adding ACLs for resource " + text(pattern) + ":" + text(acls));
            Futures.await(admin.add(acls));
        });
    }

    private void remove(AclAdmin admin, Console console) {
        Scanner answers = new Scanner(console.in(), StandardCharsets.UTF_8);
        aclsByPattern().forEach((pattern, acls) -> {
            if (!force) {
                console.out()
                        .println("Remove " + (acls.isEmpty() ? "all ACLs " : "the ACLs" + text(acls)) + "of "
                                + text(pattern) + "? (y/n)");
                console.out().flush();
                refuseIf(!answers.hasNextLine(), "there is no answer on standard input; --force needs none");
            }
            if (force || answers.nextLine().equalsIgnoreCase("y")) {
                Futures.await(admin.remove(
                        acls.isEmpty()
                                ? List.of(AclFilter.of(pattern))
                                : acls.stream().map(AclFilter::of).toList()));
            }
        });
    }

    /** The ACLs that the options name for each pattern; none without principals. */
    private Map<ResourcePattern, List<AclBinding>> aclsByPattern() {
        Map<ResourcePattern, List<AclBinding>> aclsByPattern = new TreeMap<>();
        for (ResourcePattern pattern : resources.required(patternType)) {
            Set<AclOperation> used = operations.on(pattern.type());
            if (!used.isEmpty()) {
                aclsByPattern.put(pattern, acls(pattern, used));
            }
        }
        if (idempotent) {
            aclsByPattern.put(
                    ResourcePattern.CLUSTER, acls(ResourcePattern.CLUSTER, Set.of(AclOperation.IDEMPOTENT_WRITE)));
        }
        return aclsByPattern;
    }

    private List<AclBinding> acls(ResourcePattern pattern, Set<AclOperation> used) {
        List<AclBinding> acls = new ArrayList<>(
                AclBinding.combinations(pattern, principals(allowed), hosts(allowedHosts), used, PermissionType.ALLOW));
        acls.addAll(
                AclBinding.combinations(pattern, principals(denied), hosts(deniedHosts), used, PermissionType.DENY));
        return acls;
    }

    private static List<String> principals(List<String> given) {
        given.forEach(
                principal -> refuseIf(!principal.contains(":"), principal + " is no principal such as User:alice"));
        return given.stream().map(String::strip).distinct().toList();
    }

    private static List<String> hosts(List<String> given) {
        return given.isEmpty()
                ? List.of(AclEntry.ANY_HOST)
                : given.stream().map(String::strip).toList();
    }

    private static String text(ResourcePattern pattern) {
        return Untrusted.visible("`ResourcePattern(resourceType=%s, name=%s, patternType=%s)`"
                .formatted(pattern.type(), pattern.name(), pattern.patternType()));
    }

    private static String text(List<AclBinding> acls) {
        return acls.stream()
                .map(AclBinding::entry)
                .map(entry -> "(principal=%s, host=%s, operation=%s, permissionType=%s)"
                        .formatted(entry.principal(), entry.host(), entry.operation(), entry.permission()))
                .map(Untrusted::visible)
                .collect(Collectors.joining("\n\t", " \n \t", " \n"));
    }
}
