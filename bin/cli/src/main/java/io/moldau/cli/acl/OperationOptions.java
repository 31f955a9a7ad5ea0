package io.moldau.cli.acl;

import io.moldau.cli.common.Failure;
import io.moldau.protocol.security.acl.AclConstant;
import io.moldau.protocol.security.acl.AclOperation;
import io.moldau.protocol.security.acl.ResourceType;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The options that name the operations of ACLs: one by one, or as the role of a producer or a consumer. */
public final class OperationOptions {

    @Option(
            names = "--operation",
            paramLabel = "<name>",
            split = ",",
            description = "Such as Read, Write, Create, Delete, Alter, Describe, AlterConfigs or All")
    private List<String> names = List.of();

    @Option(
            names = "--producer",
            description = "Write and Describe on topics and transactional ids, and Create on topics")
    private boolean producer;

    @Option(names = "--consumer", description = "Read and Describe on topics, and Read on groups")
    private boolean consumer;

    /** Whether any of these options is given. */
    public boolean isGiven() {
        return producer || consumer || !names.isEmpty();
    }

    public boolean isProducer() {
        return producer;
    }

    public boolean isConsumer() {
        return consumer;
    }

    /**
     * The operations on a type of resource: All without any option, and none if the roles do not use the type.
     *
     * @throws Failure for an operation that the type does not have
     */
    public Set<AclOperation> on(ResourceType type) {
        if ((producer || consumer) && !names.isEmpty()) {
            throw new Failure("--producer and --consumer stand for operations: leave out --operation");
        }
        Set<AclOperation> operations = isGiven() ? EnumSet.noneOf(AclOperation.class) : EnumSet.of(AclOperation.ALL);
        names.forEach(name -> operations.add(operation(name.strip(), type)));
        if (producer && type == ResourceType.TOPIC) {
            operations.addAll(List.of(AclOperation.WRITE, AclOperation.DESCRIBE, AclOperation.CREATE));
        } else if (producer && type == ResourceType.TRANSACTIONAL_ID) {
            operations.addAll(List.of(AclOperation.WRITE, AclOperation.DESCRIBE));
        }
        if (consumer && type == ResourceType.TOPIC) {
            operations.addAll(List.of(AclOperation.READ, AclOperation.DESCRIBE));
        } else if (consumer && type == ResourceType.GROUP) {
            operations.add(AclOperation.READ);
        }
        return operations;
    }

    /** Like {@link #on}, but refuses a type that the roles do not use. */
    Set<AclOperation> requiredOn(ResourceType type) {
        Set<AclOperation> operations = on(type);
        if (operations.isEmpty()) {
            throw new Failure("this role has no operation on a " + type.title() + ": use --operation");
        }
        return operations;
    }

    private static AclOperation operation(String name, ResourceType type) {
        return AclConstant.named(AclOperation.class, name)
                .filter(operation ->
                        operation == AclOperation.ALL || type.operations().contains(operation))
                .orElseThrow(() -> new Failure("a " + type.title() + " has no operation " + name + ", only "
                        + type.operations().stream().map(AclOperation::title).collect(Collectors.joining(", "))
                        + " and All"));
    }
}
