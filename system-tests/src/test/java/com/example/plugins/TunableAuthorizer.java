package com.example.plugins;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.Reconfigurable;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;

/** Allows everything, and records its life and the changes of {@link #KEY}, which must not be "plaid". */
public final class TunableAuthorizer implements Authorizer, Reconfigurable {

    public static final String KEY = "tunable.colour";

    private final Recorder calls = new Recorder("tunable");

    private void record(String step, Map<String, ?> configs) {
        Object partitions = configs.get("offsets.topic.num.partitions");
        calls.record(
                step,
                configs.get(KEY),
                partitions == null ? "" : partitions.getClass().getSimpleName());
    }

    @Override
    public void configure(Map<String, ?> configs) {
        record("configure", configs);
    }

    @Override
    public Set<String> reconfigurableConfigs() {
        return Set.of(KEY);
    }

    @Override
    public void validateReconfiguration(Map<String, ?> configs) {
        record("validate", configs);
        if ("plaid".equals(configs.get(KEY))) {
            throw new ConfigException("plaid is no colour");
        }
    }

    @Override
    public void reconfigure(Map<String, ?> configs) {
        record("reconfigure", configs);
    }

    @Override
    public Map<Endpoint, ? extends CompletionStage<Void>> start(AuthorizerServerInfo server) {
        calls.record("start");
        return server.endpoints().stream()
                .collect(Collectors.toMap(
                        endpoint -> endpoint, endpoint -> CompletableFuture.<Void>completedFuture(null)));
    }

    @Override
    public List<AuthorizationResult> authorize(AuthorizableRequestContext context, List<Action> actions) {
        return Collections.nCopies(actions.size(), AuthorizationResult.ALLOWED);
    }

    @Override
    public List<? extends CompletionStage<AclCreateResult>> createAcls(
            AuthorizableRequestContext context, List<AclBinding> bindings) {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<? extends CompletionStage<AclDeleteResult>> deleteAcls(
            AuthorizableRequestContext context, List<AclBindingFilter> filters) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Iterable<AclBinding> acls(AclBindingFilter filter) {
        return List.of();
    }

    @Override
    public void close() {
        calls.record("close");
    }
}
