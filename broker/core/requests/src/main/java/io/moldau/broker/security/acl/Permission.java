package io.moldau.broker.security.acl;

import io.moldau.protocol.security.acl.AclOperation;
import io.moldau.protocol.security.acl.ResourceType;

/** An operation on a type of resource, which a request may need. */
public enum Permission {
    READ_TOPIC(AclOperation.READ, ResourceType.TOPIC),
    WRITE_TOPIC(AclOperation.WRITE, ResourceType.TOPIC),
    CREATE_TOPIC(AclOperation.CREATE, ResourceType.TOPIC),
    DELETE_TOPIC(AclOperation.DELETE, ResourceType.TOPIC),
    ALTER_TOPIC(AclOperation.ALTER, ResourceType.TOPIC),
    DESCRIBE_TOPIC(AclOperation.DESCRIBE, ResourceType.TOPIC),
    DESCRIBE_TOPIC_CONFIGS(AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC),
    ALTER_TOPIC_CONFIGS(AclOperation.ALTER_CONFIGS, ResourceType.TOPIC),
    DESCRIBE_CLUSTER_CONFIGS(AclOperation.DESCRIBE_CONFIGS, ResourceType.CLUSTER),
    ALTER_CLUSTER_CONFIGS(AclOperation.ALTER_CONFIGS, ResourceType.CLUSTER),
    CREATE_IN_CLUSTER(AclOperation.CREATE, ResourceType.CLUSTER),
    ALTER_CLUSTER(AclOperation.ALTER, ResourceType.CLUSTER),
    DESCRIBE_CLUSTER(AclOperation.DESCRIBE, ResourceType.CLUSTER),
    CLUSTER_ACTION(AclOperation.CLUSTER_ACTION, ResourceType.CLUSTER),
    IDEMPOTENT_WRITE(AclOperation.IDEMPOTENT_WRITE, ResourceType.CLUSTER),
    READ_GROUP(AclOperation.READ, ResourceType.GROUP),
    DELETE_GROUP(AclOperation.DELETE, ResourceType.GROUP),
    DESCRIBE_GROUP(AclOperation.DESCRIBE, ResourceType.GROUP),
    DESCRIBE_GROUP_CONFIGS(AclOperation.DESCRIBE_CONFIGS, ResourceType.GROUP),
    ALTER_GROUP_CONFIGS(AclOperation.ALTER_CONFIGS, ResourceType.GROUP),
    WRITE_TRANSACTIONAL_ID(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID),
    DESCRIBE_TRANSACTIONAL_ID(AclOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID),
    DESCRIBE_TOKEN(AclOperation.DESCRIBE, ResourceType.DELEGATION_TOKEN),
    CREATE_TOKENS(AclOperation.CREATE_TOKENS, ResourceType.USER),
    DESCRIBE_TOKENS(AclOperation.DESCRIBE_TOKENS, ResourceType.USER);

    private final AclOperation operation;
    private final ResourceType type;

    Permission(AclOperation operation, ResourceType type) {
        this.operation = operation;
        this.type = type;
    }

    public AclOperation operation() {
        return operation;
    }

    public ResourceType type() {
        return type;
    }
}
