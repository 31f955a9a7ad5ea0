package io.moldau.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.plugins.NoEnvelopes;
import io.moldau.controller.migration.StoreKind;
import io.moldau.process.Cluster;
import io.moldau.process.Limits;
import io.moldau.process.MoldauCommand;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The messages of the quorum depend on {@code super.users} alone. */
@Tag("chaos")
class AuthorizerOnQuorumIT {

    @Test
    void anAuthorizerCannotStopTheQuorum() throws Exception {
        try (Cluster cluster = Cluster.start(
                        StoreKind.QUORUM,
                        "AuthorizerOnQuorumIT",
                        broker -> broker.withPlugins(OwnPlugins.jar())
                                .with("authorizer.class.name", NoEnvelopes.class.getName())
                                .with("super.users", "User:ANONYMOUS"),
                        1,
                        2);
                Admin admin = cluster.admin()) {
            // The first connections of a quorum are older than the authorizer.
            cluster.broker(2).kill9();
            cluster.broker(2).start();
            var creation = admin.createTopics(List.of(new NewTopic("stored", 1, (short) 1)));

            assertThat(creation.all())
                    .as("a change that needs both voters, whose messages the authorizer would deny")
                    .succeedsWithin(Limits.HANG);
            assertThat(MoldauCommand.run(cluster.bootstrap(), 1, "acl", "test", "--user", "a", "--cluster"))
                    .contains("not authorised for the cluster");
        }
    }
}
