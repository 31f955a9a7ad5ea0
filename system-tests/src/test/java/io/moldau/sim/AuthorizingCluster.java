package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.security.acl.AclImage;
import io.moldau.broker.security.acl.AuthorizerPort.Caller;
import io.moldau.broker.security.acl.AuthorizerPort.Question;
import io.moldau.broker.security.acl.Permission;
import io.moldau.config.AuthorizerConfig;
import io.moldau.config.ClientConfig;
import io.moldau.controller.store.AclChangeNode;
import io.moldau.controller.store.AclNode;
import io.moldau.controller.store.StoreOp;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.security.acl.AclEntry;
import io.moldau.protocol.security.acl.AclOperation;
import io.moldau.protocol.security.acl.PatternType;
import io.moldau.protocol.security.acl.PermissionType;
import io.moldau.protocol.security.acl.ResourcePattern;
import io.moldau.protocol.security.acl.ResourceType;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import io.moldau.sim.runtime.SimClock;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.SimProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Simulated brokers with an authorizer, topic {@code t} and both coordinators, and one client. All are anonymous, so
 * ACLs distinguish them by host. The brokers have ClusterAction and nothing else.
 */
final class AuthorizingCluster {

    private static final int TIMEOUT_MS = 30_000;
    private static final String CLIENT = "client";
    private static final Pattern ERROR = Pattern.compile("\\b(?:errorCode|partitionErrorCode)=(-?\\d+)");
    private static final Map<ResourceType, String> NAMES = new TreeMap<>(Map.of(
            ResourceType.TOPIC,
            "t",
            ResourceType.GROUP,
            "g",
            ResourceType.TRANSACTIONAL_ID,
            "x",
            ResourceType.CLUSTER,
            ResourcePattern.CLUSTER_NAME));

    final World world = new World(1);
    private final SimLoop loop;
    private final ClusterClient client;

    /** The broker to which requests go. */
    int broker = 1;

    private AclImage acls = new AclImage(new AuthorizerConfig(true, Set.of(), false));

    AuthorizingCluster(int brokers) {
        this(brokers, 0);
    }

    AuthorizingCluster(int brokers, int rulesIntervalMs) {
        this(brokers, rulesIntervalMs, false);
    }

    /** The brokers ask a plug-in, which decides by the same ACLs. */
    static AuthorizingCluster withPlugin(int brokers) {
        return new AuthorizingCluster(brokers, 0, true);
    }

    private AuthorizingCluster(int brokers, int rulesIntervalMs, boolean hasPlugin) {
        if (hasPlugin) {
            SimAuthorizer plugin = new SimAuthorizer();
            plugin.policy = this::allows;
            world.authorizeWith(plugin);
        }
        world.timeline().afterEachEvent(() -> {}); // the client may act as a controller, which breaks the invariants
        world.addBrokers(
                brokers,
                Map.of(
                        "authorizer.class.name",
                        "kafka.security.authorizer.AclAuthorizer",
                        "moldau.group.version",
                        "1",
                        "moldau.share.version",
                        "1",
                        "moldau.rules.interval.ms",
                        Integer.toString(rulesIntervalMs),
                        "default.replication.factor",
                        Integer.toString(brokers),
                        "min.insync.replicas",
                        "1"));
        SimProcess process = new SimProcess(CLIENT, world.timeline(), new SimClock(world.timeline()));
        loop = process.loop(CLIENT);
        client = new ClusterClient(
                ClientConfig.of(Map.of("bootstrap.servers", world.bootstrap())),
                false,
                world.network().transport(CLIENT, process, List.of(loop)),
                loop,
                process.clock(),
                process.newChance());
        AclNode.layout().forEach(path -> commit(StoreOp.create(path, StoreOp.NO_DATA)));
        allowAllBut();
        world.runUntil(
                () -> world.brokers().stream().allMatch(node -> node.broker() != null),
                TIMEOUT_MS,
                "the brokers serve");
        world.runFor(1_000);
        loop.execute(client::refreshMetadata);
        world.runFor(1_000);
        ask(ApiKey.METADATA, 12, "");
        ask(ApiKey.FIND_COORDINATOR, 3, "");
        ask(ApiKey.FIND_COORDINATOR, 3, "keyType=1 key=x");
        world.runFor(2_000);
    }

    private boolean allows(Caller caller, Question question) {
        String user = caller.identity().principal().toString();
        String host = caller.peer().getAddress().getHostAddress();
        return question.name().equals(SimAuthorizer.ANY)
                ? acls.allowsAny(user, host, question.operation(), question.type())
                : acls.decide(user, host, question.operation(), question.type(), question.name())
                        .isAllowed();
    }

    boolean isClient(Caller caller) {
        return caller.peer()
                .getAddress()
                .getHostAddress()
                .equals(world.network().address(CLIENT));
    }

    /** Replaces the client's ACLs. They name {@code t}, {@code g} and {@code x} as prefixes. */
    void allowOnly(Permission... permissions) {
        store(PermissionType.ALLOW, permissions);
    }

    void allowAllBut(Permission... permissions) {
        store(PermissionType.DENY, permissions);
    }

    private void store(PermissionType permissionType, Permission... permissions) {
        NAMES.forEach((type, name) -> {
            List<AclEntry> entries = new ArrayList<>();
            Stream.of(permissions)
                    .filter(each -> each.type() == type)
                    .forEach(each -> entries.add(entry(CLIENT, each.operation(), permissionType)));
            if (permissionType == PermissionType.DENY) {
                entries.add(entry(CLIENT, AclOperation.ALL, PermissionType.ALLOW));
            }
            if (type == ResourceType.CLUSTER) {
                world.brokers()
                        .forEach(node ->
                                entries.add(entry(node.host(), AclOperation.CLUSTER_ACTION, PermissionType.ALLOW)));
            }
            ResourcePattern pattern = new ResourcePattern(type, name, PatternType.PREFIXED);
            acls = acls.with(pattern, entries);
            commit(new StoreOp.Delete(AclNode.path(pattern), StoreOp.ANY_VERSION));
            commit(StoreOp.create(AclNode.path(pattern), AclNode.encode(entries)), AclChangeNode.notification(pattern));
        });
        world.runFor(1_000); // by then every broker enforces them
    }

    private AclEntry entry(String machine, AclOperation operation, PermissionType permission) {
        return new AclEntry("User:ANONYMOUS", world.network().address(machine), operation, permission);
    }

    private void commit(StoreOp... ops) {
        world.zooKeeper().tree().commit(List.of(ops), 0);
    }

    MetadataImage image() {
        return Objects.requireNonNull(world.broker(broker).broker()).image();
    }

    /** The setting that names topic {@code t} by its id. */
    String topicId() {
        return "topicId=" + Objects.requireNonNull(image().topic("t")).id();
    }

    /** Sends a {@link SampleRequest}, and returns the response as text, or the kind of failure. */
    String ask(ApiKey api, int version, String settings) {
        if (api == ApiKey.SHARE_ACKNOWLEDGE) {
            ask(ApiKey.SHARE_FETCH, version, "topics=none"); // opens its session
        }
        List<String> answers = send(api, version, settings);
        world.runUntil(() -> !answers.isEmpty(), 2 * TIMEOUT_MS, api);
        return answers.get(0);
    }

    /** Like {@link #ask}, without waiting: the list gets the answer. */
    List<String> send(ApiKey api, int version, String settings) {
        List<String> answers = new ArrayList<>();
        Call<ApiMessage> call =
                Call.of(SampleRequest.of(api, version, settings), ApiMessage.class, TIMEOUT_MS, new RpcCallback<>() {
                    @Override
                    public void onResponse(ApiMessage response, int answered) {
                        answers.add(response.toString());
                    }

                    @Override
                    public void onFailure(RpcFailure failure) {
                        answers.add(failure.kind().name());
                    }
                });
        loop.execute(() -> client.send(broker, call.withVersions(version, version)));
        return answers;
    }

    /** All errors in the response to a request, at any depth. */
    Set<ErrorCode> errors(ApiKey api, int version, String settings) {
        String response = ask(api, version, settings);
        assertThat(response).as("version %d", version).startsWith(api.apiName() + "Response");
        return ERROR.matcher(response)
                .results()
                .map(code -> ErrorCode.of(Short.parseShort(code.group(1))))
                .filter(error -> error != ErrorCode.NONE)
                .collect(Collectors.toSet());
    }
}
