package io.moldau.broker;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.security.AlterUserScramCredentialsHandler;
import io.moldau.broker.api.security.AskAuthorizerHandler;
import io.moldau.broker.api.security.CreateAclsHandler;
import io.moldau.broker.api.security.DeleteAclsHandler;
import io.moldau.broker.api.security.DescribeAclsHandler;
import io.moldau.broker.api.security.DescribeUserScramCredentialsHandler;
import io.moldau.broker.api.security.PluginAclsHandler;
import io.moldau.broker.api.security.RefusedApi;
import io.moldau.broker.api.security.TokenGuard;
import io.moldau.broker.network.authentication.ListenerPlugins;
import io.moldau.broker.network.authentication.Listeners;
import io.moldau.broker.plugin.Plugin;
import io.moldau.broker.security.SecurityView;
import io.moldau.broker.security.acl.AclAdminPort;
import io.moldau.broker.security.acl.AclFeed;
import io.moldau.broker.security.acl.AuthorizerPort;
import io.moldau.broker.security.credentials.StoredCredentials;
import io.moldau.broker.security.credentials.TokenFeed;
import io.moldau.broker.security.credentials.TokenWriter;
import io.moldau.broker.startup.StartupException;
import io.moldau.broker.startup.StartupSteps;
import io.moldau.config.AuthorizerConfig;
import io.moldau.config.BrokerConfig;
import io.moldau.config.Settings;
import io.moldau.config.TokenConfig;
import io.moldau.controller.membership.BrokerLifecycle;
import io.moldau.controller.membership.Feed;
import io.moldau.controller.users.ScramUsers;
import io.moldau.protocol.security.DelegationToken;
import io.moldau.protocol.security.Principal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The part of a broker's graph that knows who its clients are and what they may do. It is complete before a listener
 * opens.
 *
 * @param acls null without an authorizer, and if that is a plug-in
 */
record SecurityGraph(
        Listeners listeners, @Nullable AclFeed acls, boolean hasPlugin, TokenFeed tokens, List<ApiHandler<?>> handlers)
        implements Part, SecurityView {

    /** Loads certificates, credentials and ACLs, and keeps the latter two current; on the controller loop. */
    static CompletableFuture<SecurityGraph> open(Configs configs, BrokerPorts ports, BrokerLifecycle membership) {
        BrokerConfig config = configs.broker().get();
        AuthorizerConfig authorizer = config.authorizer();
        Plugin<AuthorizerPort> plugin = ports.plugins().find(AuthorizerPort.class);
        if (authorizer.plugin() != null && plugin == null) {
            // Otherwise every client could do everything.
            return CompletableFuture.failedFuture(new StartupException(
                    AuthorizerConfig.CLASS + "=" + authorizer.plugin() + ": this broker loads no plug-ins"));
        }
        AclFeed acls = authorizer.enabled() && plugin == null ? new AclFeed(ports.store(), authorizer) : null;
        TokenConfig tokenConfig = TokenConfig.of(config.settings());
        TokenFeed tokens = new TokenFeed(ports.store(), tokenConfig);
        TokenWriter writer = new TokenWriter(
                tokenConfig, tokens, ports.store(), ports.controllerLoop(), ports.clock(), ports.random());
        List<Feed> feeds = new ArrayList<>(acls == null ? List.of() : List.of(acls));
        if (tokenConfig.isEnabled()) {
            feeds.add(tokens);
            writer.scheduleDeletions();
        }
        StoredCredentials credentials = new StoredCredentials(configs.stored(), tokens, ports.clock());
        ScramUsers users = new ScramUsers(ports.store(), ports.controllerLoop(), configs.stored());
        List<ApiHandler<?>> handlers = new ArrayList<>(List.of(
                new AskAuthorizerHandler(plugin),
                new DescribeUserScramCredentialsHandler(users),
                new AlterUserScramCredentialsHandler(users)));
        handlers.addAll(aclHandlers(acls, ports));
        handlers.addAll(TokenGuard.handlers(tokenConfig, tokens, writer));
        handlers.addAll(RefusedApi.all());
        return StartupSteps.inBackground(
                        ports.threads().background(),
                        ports.controllerLoop(),
                        () -> new Listeners(
                                config,
                                config.network().listeners(),
                                credentials,
                                new ListenerPlugins(ports.security(), ports.plugins(), false),
                                ports.clock()))
                .thenCombine(
                        read(feeds, membership),
                        (listeners, read) -> new SecurityGraph(listeners, acls, plugin != null, tokens, handlers));
    }

    private static List<ApiHandler<?>> aclHandlers(@Nullable AclFeed acls, BrokerPorts ports) {
        Plugin<AclAdminPort> plugin = ports.plugins().find(AclAdminPort.class);
        return plugin != null
                ? PluginAclsHandler.all(plugin, ports.controllerLoop())
                : List.of(
                        new DescribeAclsHandler(acls),
                        new CreateAclsHandler(acls, ports.controllerLoop()),
                        new DeleteAclsHandler(acls, ports.controllerLoop()));
    }

    @Override
    public Settings settings() {
        return listeners.settings();
    }

    @Override
    public Optional<Principal> ownerOfToken(String id) {
        return Optional.ofNullable(tokens.tokens().get(id)).map(DelegationToken::owner);
    }

    @Override
    public boolean hasHostAcls(Principal principal) {
        if (hasPlugin || acls == null) {
            return hasPlugin;
        }
        // A principal builder may give the visitor any name.
        boolean hasBuilder = listeners.secured().values().stream().anyMatch(listener -> listener.builder() != null);
        return hasBuilder ? acls.image().namesHosts() : acls.image().dependsOnHost(principal.toString());
    }

    /** Starts feeds; completes when each has succeeded once. */
    static CompletableFuture<Void> read(List<Feed> feeds, BrokerLifecycle membership) {
        return CompletableFuture.allOf(feeds.stream()
                .map(feed -> StartupSteps.call(done -> membership.watch(feed, () -> done.accept(true, null))))
                .toArray(CompletableFuture<?>[]::new));
    }
}
