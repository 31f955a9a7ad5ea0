package io.moldau.broker.security.acl;

import static io.moldau.broker.security.acl.Permission.ALTER_CLUSTER;
import static io.moldau.broker.security.acl.Permission.ALTER_CLUSTER_CONFIGS;
import static io.moldau.broker.security.acl.Permission.ALTER_GROUP_CONFIGS;
import static io.moldau.broker.security.acl.Permission.ALTER_TOPIC;
import static io.moldau.broker.security.acl.Permission.ALTER_TOPIC_CONFIGS;
import static io.moldau.broker.security.acl.Permission.CLUSTER_ACTION;
import static io.moldau.broker.security.acl.Permission.CREATE_IN_CLUSTER;
import static io.moldau.broker.security.acl.Permission.CREATE_TOKENS;
import static io.moldau.broker.security.acl.Permission.CREATE_TOPIC;
import static io.moldau.broker.security.acl.Permission.DELETE_GROUP;
import static io.moldau.broker.security.acl.Permission.DELETE_TOPIC;
import static io.moldau.broker.security.acl.Permission.DESCRIBE_CLUSTER;
import static io.moldau.broker.security.acl.Permission.DESCRIBE_CLUSTER_CONFIGS;
import static io.moldau.broker.security.acl.Permission.DESCRIBE_GROUP;
import static io.moldau.broker.security.acl.Permission.DESCRIBE_GROUP_CONFIGS;
import static io.moldau.broker.security.acl.Permission.DESCRIBE_TOKEN;
import static io.moldau.broker.security.acl.Permission.DESCRIBE_TOKENS;
import static io.moldau.broker.security.acl.Permission.DESCRIBE_TOPIC;
import static io.moldau.broker.security.acl.Permission.DESCRIBE_TOPIC_CONFIGS;
import static io.moldau.broker.security.acl.Permission.DESCRIBE_TRANSACTIONAL_ID;
import static io.moldau.broker.security.acl.Permission.IDEMPOTENT_WRITE;
import static io.moldau.broker.security.acl.Permission.READ_GROUP;
import static io.moldau.broker.security.acl.Permission.READ_TOPIC;
import static io.moldau.broker.security.acl.Permission.WRITE_TOPIC;
import static io.moldau.broker.security.acl.Permission.WRITE_TRANSACTIONAL_ID;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.AddOffsetsToTxnRequest;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.EndTxnRequest;
import io.moldau.protocol.message.HeartbeatRequest;
import io.moldau.protocol.message.JoinGroupRequest;
import io.moldau.protocol.message.LeaveGroupRequest;
import io.moldau.protocol.message.OffsetCommitRequest;
import io.moldau.protocol.message.OffsetDeleteRequest;
import io.moldau.protocol.message.ScanRequest;
import io.moldau.protocol.message.SyncGroupRequest;
import io.moldau.protocol.message.TxnOffsetCommitRequest;
import io.moldau.protocol.security.acl.ResourcePattern;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The table of which API needs which operation on which resource, as in Kafka 3.9. A broker cannot offer an API that
 * has no row, and a handler cannot check a permission that its row lacks. Immutable.
 */
public final class ApiPermissions {

    private static final Map<ApiKey, ApiPermissions> TABLE = table();

    /**
     * The permissions for the request as a whole. The dispatcher checks these, in this order, before it calls the
     * handler.
     */
    private final List<Requirement> required;

    /**
     * The permissions that the handler checks: for each topic, group or other part of a request, or as one of two
     * alternatives.
     */
    private final List<Permission> inHandler;

    private record Requirement(Permission permission, Function<ApiMessage, String> resource) {}

    private ApiPermissions(List<Requirement> required, List<Permission> inHandler) {
        this.required = required;
        this.inHandler = inHandler;
    }

    private static @Nullable ApiPermissions row(ApiKey api) {
        return switch (api) {
            // Records
            case PRODUCE -> inHandler(WRITE_TRANSACTIONAL_ID, WRITE_TOPIC);
            case FETCH -> inHandler(CLUSTER_ACTION, READ_TOPIC);
            case SHARE_FETCH, SHARE_ACKNOWLEDGE -> inHandler(READ_GROUP, READ_TOPIC);
            case DESCRIBE_RETENTION -> inHandler(DESCRIBE_TOPIC);
            case LIST_OFFSETS, OFFSET_FOR_LEADER_EPOCH -> inHandler(CLUSTER_ACTION, DESCRIBE_TOPIC);
            case DELETE_RECORDS -> inHandler(DELETE_TOPIC);
            case START_AUDIT -> requires(ALTER_CLUSTER);
            case DESCRIBE_AUDIT -> requires(DESCRIBE_CLUSTER);
            case READ_REPLICA, CHECK_RECALL -> requires(CLUSTER_ACTION);
            case WRITE_DEAD_LETTERS -> requires(CLUSTER_ACTION);
            case DESCRIBE_PRODUCERS -> inHandler(READ_TOPIC);

            // Strays: their names show topics, past the ACLs of topics.
            case DESCRIBE_STRAYS, ALTER_STRAY, OVERRIDE_PARTITION -> requires(ALTER_CLUSTER);
            // The bucket has the topics, groups and ACLs of other clusters.
            case DESCRIBE_REMOTE_TOPICS, DESCRIBE_REMOTE_CLUSTER, OWN_BUCKET -> requires(ALTER_CLUSTER);
            case RESTORE_TOPIC -> requires(ALTER_CLUSTER).and(requires(CREATE_IN_CLUSTER));
            // Jobs
            case SCAN -> requires(READ_TOPIC, ScanRequest::topic);
            case PLAN_SCAN, SCAN_STEP -> requires(CLUSTER_ACTION);
            case DESCRIBE_JOBS -> requires(DESCRIBE_CLUSTER);
            case CANCEL_JOB -> requires(ALTER_CLUSTER);

            // Topics and settings
            case METADATA -> inHandler(DESCRIBE_TOPIC, CREATE_IN_CLUSTER, CREATE_TOPIC, DESCRIBE_CLUSTER);
            case DESCRIBE_TOPIC_PARTITIONS -> inHandler(DESCRIBE_TOPIC);
            case CREATE_TOPICS -> inHandler(CREATE_IN_CLUSTER, CREATE_TOPIC, DESCRIBE_TOPIC_CONFIGS);
            case DELETE_TOPICS -> inHandler(DESCRIBE_TOPIC, DELETE_TOPIC);
            case CREATE_PARTITIONS -> inHandler(ALTER_TOPIC);
            case DESCRIBE_CONFIGS ->
                inHandler(DESCRIBE_TOPIC_CONFIGS, DESCRIBE_GROUP_CONFIGS, DESCRIBE_CLUSTER_CONFIGS);
            case LIST_CONFIG_RESOURCES -> requires(DESCRIBE_CLUSTER_CONFIGS);
            case ALTER_CONFIGS, INCREMENTAL_ALTER_CONFIGS ->
                inHandler(ALTER_TOPIC_CONFIGS, ALTER_GROUP_CONFIGS, ALTER_CLUSTER_CONFIGS);

            // Groups
            case FIND_COORDINATOR -> inHandler(DESCRIBE_GROUP, DESCRIBE_TRANSACTIONAL_ID, CLUSTER_ACTION);
            case JOIN_GROUP -> requires(READ_GROUP, JoinGroupRequest::groupId);
            case SYNC_GROUP -> requires(READ_GROUP, SyncGroupRequest::groupId);
            case HEARTBEAT -> requires(READ_GROUP, HeartbeatRequest::groupId);
            case LEAVE_GROUP -> requires(READ_GROUP, LeaveGroupRequest::groupId);
            case OFFSET_COMMIT ->
                requires(READ_GROUP, OffsetCommitRequest::groupId).and(inHandler(READ_TOPIC));
            case OFFSET_DELETE ->
                requires(DELETE_GROUP, OffsetDeleteRequest::groupId).and(inHandler(READ_TOPIC));
            case OFFSET_FETCH -> inHandler(DESCRIBE_GROUP, DESCRIBE_TOPIC);
            case DESCRIBE_GROUPS -> inHandler(DESCRIBE_GROUP);
            case CONSUMER_GROUP_HEARTBEAT, SHARE_GROUP_HEARTBEAT -> inHandler(READ_GROUP, DESCRIBE_TOPIC);
            case CONSUMER_GROUP_DESCRIBE, SHARE_GROUP_DESCRIBE -> inHandler(DESCRIBE_GROUP, DESCRIBE_TOPIC);
            case DESCRIBE_SHARE_GROUP_OFFSETS -> inHandler(DESCRIBE_GROUP, DESCRIBE_TOPIC);
            case ALTER_SHARE_GROUP_OFFSETS -> inHandler(READ_GROUP, READ_TOPIC);
            case DELETE_SHARE_GROUP_OFFSETS -> inHandler(DELETE_GROUP, READ_TOPIC);
            case KEEP_SHARE_STATES, LIST_SHARE_ENDS -> requires(CLUSTER_ACTION);
            case DESCRIBE_SHARE_DELIVERIES -> inHandler(DESCRIBE_GROUP, DESCRIBE_TOPIC);
            case LIST_GROUPS -> inHandler(DESCRIBE_CLUSTER, DESCRIBE_GROUP);
            case DELETE_GROUPS -> inHandler(DELETE_GROUP);

            // Transactions
            case INIT_PRODUCER_ID -> inHandler(WRITE_TRANSACTIONAL_ID, IDEMPOTENT_WRITE, WRITE_TOPIC);
            case ADD_PARTITIONS_TO_TXN -> inHandler(CLUSTER_ACTION, WRITE_TRANSACTIONAL_ID, WRITE_TOPIC);
            case ADD_OFFSETS_TO_TXN ->
                requires(WRITE_TRANSACTIONAL_ID, AddOffsetsToTxnRequest::transactionalId)
                        .and(requires(READ_GROUP, AddOffsetsToTxnRequest::groupId));
            case TXN_OFFSET_COMMIT ->
                requires(WRITE_TRANSACTIONAL_ID, TxnOffsetCommitRequest::transactionalId)
                        .and(requires(READ_GROUP, TxnOffsetCommitRequest::groupId))
                        .and(inHandler(READ_TOPIC));
            case END_TXN -> requires(WRITE_TRANSACTIONAL_ID, EndTxnRequest::transactionalId);
            case WRITE_TXN_MARKERS -> inHandler(ALTER_CLUSTER, CLUSTER_ACTION);
            case DESCRIBE_TRANSACTIONS -> inHandler(DESCRIBE_TRANSACTIONAL_ID, DESCRIBE_TOPIC);
            case LIST_TRANSACTIONS -> inHandler(DESCRIBE_TRANSACTIONAL_ID);

            // The cluster
            case LEADER_AND_ISR,
                    STOP_REPLICA,
                    UPDATE_METADATA,
                    CONTROLLED_SHUTDOWN,
                    ALTER_PARTITION,
                    ALLOCATE_PRODUCER_IDS,
                    QUORUM_SEND,
                    READ_METADATA,
                    DESCRIBE_LOG_ENDS -> requires(CLUSTER_ACTION);
            case ELECT_LEADERS,
                    DESCRIBE_ELECTION,
                    ALTER_PARTITION_REASSIGNMENTS,
                    ALTER_REPLICA_LOG_DIRS,
                    UPDATE_FEATURES,
                    ALTER_QUORUM,
                    MIGRATE_METADATA,
                    CREATE_ACLS,
                    DELETE_ACLS,
                    ALTER_USER_SCRAM_CREDENTIALS -> requires(ALTER_CLUSTER);
            case LIST_PARTITION_REASSIGNMENTS,
                    DESCRIBE_LOG_DIRS,
                    DESCRIBE_QUORUM,
                    DESCRIBE_ACLS,
                    ASK_AUTHORIZER,
                    DESCRIBE_USER_SCRAM_CREDENTIALS,
                    DESCRIBE_BROKER,
                    DESCRIBE_COORDINATORS -> requires(DESCRIBE_CLUSTER);
            case DESCRIBE_CLIENT_QUOTAS -> requires(DESCRIBE_CLUSTER_CONFIGS);
            case ALTER_CLIENT_QUOTAS -> requires(ALTER_CLUSTER_CONFIGS);
            case DESCRIBE_CLUSTER -> inHandler(DESCRIBE_CLUSTER);

            // Relations
            case FETCH_RELATIONS -> requires(CLUSTER_ACTION);
            case DESCRIBE_RELATIONS -> requires(DESCRIBE_CLUSTER);
            case QUERY ->
                requires(DESCRIBE_CLUSTER)
                        .and(inHandler(
                                ALTER_CLUSTER,
                                DESCRIBE_CLUSTER_CONFIGS,
                                DESCRIBE_TOPIC,
                                DESCRIBE_TOPIC_CONFIGS,
                                READ_TOPIC,
                                DESCRIBE_GROUP,
                                DESCRIBE_TRANSACTIONAL_ID));

            // Rules
            case FETCH_CHANGES -> requires(CLUSTER_ACTION);
            case ALTER_RULES -> requires(ALTER_CLUSTER);
            case DESCRIBE_RULES -> requires(DESCRIBE_CLUSTER).and(inHandler(ALTER_CLUSTER));

            // Delegation tokens: their owners and renewers need no ACL.
            case CREATE_DELEGATION_TOKEN -> inHandler(CREATE_TOKENS);
            case DESCRIBE_DELEGATION_TOKEN -> inHandler(DESCRIBE_TOKEN, DESCRIBE_TOKENS);
            case RENEW_DELEGATION_TOKEN, EXPIRE_DELEGATION_TOKEN -> inHandler();

            // Every principal gets the same refusal.
            case ENVELOPE -> inHandler();

            // Any client may push what a subscription asks of it.
            case GET_TELEMETRY_SUBSCRIPTIONS, PUSH_TELEMETRY -> inHandler();

            // Clients send these before they have a principal.
            case API_VERSIONS, SASL_HANDSHAKE, SASL_AUTHENTICATE -> inHandler();
            default -> null;
        };
    }

    private static Map<ApiKey, ApiPermissions> table() {
        Map<ApiKey, ApiPermissions> table = new EnumMap<>(ApiKey.class);
        for (ApiKey api : ApiKey.values()) {
            table.computeIfAbsent(api, ApiPermissions::row);
        }
        return table;
    }

    private static ApiPermissions inHandler(Permission... permissions) {
        return new ApiPermissions(List.of(), List.of(permissions));
    }

    private static ApiPermissions requires(Permission onCluster) {
        return requires(onCluster, request -> ResourcePattern.CLUSTER_NAME);
    }

    @SuppressWarnings("unchecked") // a row receives the requests of its own API only
    private static <Q extends ApiMessage> ApiPermissions requires(Permission permission, Function<Q, String> resource) {
        return new ApiPermissions(
                List.of(new Requirement(permission, request -> resource.apply((Q) request))), List.of());
    }

    private ApiPermissions and(ApiPermissions more) {
        return new ApiPermissions(
                Stream.concat(required.stream(), more.required.stream()).toList(),
                Stream.concat(inHandler.stream(), more.inHandler.stream()).toList());
    }

    /**
     * The row of an API.
     *
     * @throws IllegalArgumentException if it has none
     */
    public static ApiPermissions of(ApiKey api) {
        ApiPermissions row = TABLE.get(api);
        if (row == null) {
            throw new IllegalArgumentException(api.apiName() + " has no row in ApiPermissions");
        }
        return row;
    }

    /** Whether the response to this API can depend on a permission. */
    public boolean has(Permission permission) {
        return inHandler.contains(permission) || required.stream().anyMatch(each -> each.permission() == permission);
    }

    /** Whether a client has what a request needs as a whole. */
    public boolean allows(ApiMessage request, Access access) {
        return required.stream()
                .allMatch(
                        each -> access.allows(each.permission(), each.resource().apply(request)));
    }

    /**
     * Checks what a request needs as a whole.
     *
     * @throws ApiException with the authorisation error of the first resource that is denied
     */
    public void check(ApiMessage request, Access access) {
        required.forEach(
                each -> access.require(each.permission(), each.resource().apply(request)));
    }
}
