package io.moldau.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.ClassPaths;
import io.moldau.protocol.security.acl.AclFilter;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.SecurityUtils;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;

/** Kafka's own AclAuthorizer in this process. ACLs and questions come as filters that name every part. */
final class KafkaAuthorizer implements AutoCloseable {

    private final Authorizer authorizer;

    KafkaAuthorizer(Map<String, String> settings) throws IOException, ReflectiveOperationException {
        List<URL> jars = new ArrayList<>();
        try (Stream<Path> files = Files.list(Path.of(ClassPaths.kafka().replace("/*", "")))) {
            for (Path jar : files.toList()) {
                jars.add(jar.toUri().toURL());
            }
        }
        // The test's class path may have some of the broker's jars without their dependencies.
        ClassLoader shared = new ClassLoader(getClass().getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.startsWith("org.apache.kafka.coordinator.")) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name, resolve);
            }
        };
        ClassLoader loader = new URLClassLoader(jars.toArray(URL[]::new), shared);
        authorizer = (Authorizer) loader.loadClass("kafka.security.authorizer.AclAuthorizer")
                .getConstructor()
                .newInstance();
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(loader);
        try {
            authorizer.configure(settings);
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    void add(List<AclFilter> acls) {
        List<AclBinding> bindings = acls.stream()
                .map(acl -> new AclBinding(
                        pattern(acl),
                        new AccessControlEntry(acl.principal(), acl.host(), operation(acl), permission(acl))))
                .toList();
        authorizer
                .createAcls(null, bindings)
                .forEach(
                        result -> assertThat(result.toCompletableFuture().join().exception())
                                .isEmpty());
    }

    void remove(List<AclFilter> filters) {
        authorizer.deleteAcls(
                null, filters.stream().map(KafkaAuthorizer::filter).toList());
    }

    /** Whether a filter selects exactly these ACLs. */
    boolean lists(AclFilter filter, Stream<AclFilter> expected) {
        Set<AclBindingFilter> listed = new HashSet<>();
        authorizer.acls(filter(filter)).forEach(acl -> listed.add(acl.toFilter()));
        return listed.equals(expected.map(KafkaAuthorizer::filter).collect(Collectors.toSet()));
    }

    boolean allows(AclFilter question) {
        Action action = new Action(operation(question), pattern(question), 1, false, false);
        return authorizer.authorize(client(question), List.of(action)).get(0) == AuthorizationResult.ALLOWED;
    }

    boolean allowsAny(AclFilter question) {
        return authorizer.authorizeByResourceType(client(question), operation(question), type(question))
                == AuthorizationResult.ALLOWED;
    }

    private static RequestContext client(AclFilter question) {
        return new RequestContext(
                new RequestHeader(ApiKeys.FETCH, (short) 12, "", 0),
                "",
                NetUtil.createInetAddressFromIpAddressString(question.host()),
                SecurityUtils.parseKafkaPrincipal(question.principal()),
                new ListenerName("SSL"),
                SecurityProtocol.SSL,
                ClientInformation.EMPTY,
                false);
    }

    private static AclBindingFilter filter(AclFilter acl) {
        return new AclBindingFilter(
                new ResourcePatternFilter(
                        type(acl),
                        acl.name(),
                        PatternType.fromCode(acl.patternType().code())),
                new AccessControlEntryFilter(acl.principal(), acl.host(), operation(acl), permission(acl)));
    }

    private static ResourcePattern pattern(AclFilter acl) {
        return new ResourcePattern(
                type(acl), acl.name(), PatternType.fromCode(acl.patternType().code()));
    }

    private static ResourceType type(AclFilter acl) {
        return ResourceType.fromCode(acl.type().code());
    }

    private static AclOperation operation(AclFilter acl) {
        return AclOperation.fromCode(acl.operation().code());
    }

    private static AclPermissionType permission(AclFilter acl) {
        return AclPermissionType.fromCode(acl.permission().code());
    }

    @Override
    public void close() throws IOException {
        authorizer.close();
    }
}
