package io.moldau.sim;

/** A plug-in that decides by the same ACLs gives the same responses, for every API and version. */
class PluginAuthorizationTest extends AuthorizationTest {

    @Override
    AuthorizingCluster cluster(int brokers) {
        return AuthorizingCluster.withPlugin(brokers);
    }
}
