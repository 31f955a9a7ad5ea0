package io.moldau.cli.acl;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.admin.ConfigResource;
import io.moldau.cli.FakeConsole;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.kafka.KafkaAcls;
import io.moldau.cli.topic.TopicDescribe;
import io.moldau.report.FakeAdmin;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands for ACLs, on a cluster in memory. */
class AclCommandsTest {

    private final FakeAdmin admin = new FakeAdmin();

    private String run(int status, BiFunction<Console, AdminFactory, Callable<Integer>> command, String line) {
        FakeConsole console = new FakeConsole().input("n\ny\n");
        int code = console.run(c -> command.apply(c, settings -> admin), line.split(" "));
        assertThat(code).as(console.err()).isEqualTo(status);
        return (console.out() + console.err()).replaceAll(" +", " ");
    }

    @Test
    void aTestWarnsOfAPluginThatTheBrokerCannotAsk() {
        admin.configs.of(ConfigResource.broker(1)).put("authorizer.class.name", "com.example.Authorizer");

        assertThat(run(1, AclCheck::new, "--user alice --cluster")).contains("cannot ask com.example.Authorizer");
    }

    @Test
    void aTestNamesTheRuleThatDecides() {
        admin.configs.of(ConfigResource.broker(1)).put("super.users", "User:root; User:admin");
        run(0, AclAdd::new, "--user alice --consumer --topic shop- --group shop- --prefix");
        run(0, AclAdd::new, "--user * --deny --operation all --topic * --host ::1");

        assertThat(run(0, AclCheck::new, "--user alice --operation read --topic shop-a"))
                .contains("true Allow User:alice Read on Topic prefix shop- from any host");
        assertThat(run(1, AclCheck::new, "--user alice --operation read --topic shop-a --host ::1"))
                .contains("false Deny User:* All on Topic * from 0:0:0:0:0:0:0:1");
        assertThat(run(1, AclCheck::new, "--user alice --group shop-a"))
                .contains("Describe true", "Delete false none of");
        assertThat(run(1, AclCheck::new, "--user alice --cluster")).contains("allow.everyone.if.no.acl.found=false");
        assertThat(run(0, AclCheck::new, "--user admin --cluster")).contains("super.users");
    }

    @Test
    void removingWhatIsAllowedKeepsWhatIsDenied() {
        run(0, AclAdd::new, "--user alice --user bob --producer --topic t");
        run(0, AclAdd::new, "--user alice --deny --operation delete --topic t");

        assertThat(run(0, AclRemove::new, "--user alice --topic t")).hasLineCount(3);
        assertThat(run(0, AclList::new, "--user alice"))
                .hasLineCount(2)
                .contains("Topic t Literal User:alice * Delete Deny");
        assertThat(run(1, AclRemove::new, "--user alice --topic t")).contains("no such ACL");
        run(0, AclRemove::new, "--user alice --topic t --if-exists");
    }

    @ParameterizedTest
    @CsvSource({
        "--topic t, name the operations",
        "--producer, name a resource",
        "--operation write --topic t --group g, a Group has no operation write",
        "--producer --topic t --host 10.0.0.0/8, single IP addresses",
        "--producer --topic shop-*, --prefix",
        "--producer --group g, use --operation"
    })
    void refusesAnAclThatCouldNeverApply(String line, String message) {
        assertThat(run(1, AclAdd::new, "--user alice " + line)).contains(message);
        assertThat(admin.acls.all).isEmpty();
    }

    @Test
    void kafkaAclsAsksBeforeEachRemoval() {
        run(0, KafkaAcls::new, "--add --allow-principal User:alice --topic a --topic b");
        run(0, KafkaAcls::new, "--remove --topic a --topic b");

        assertThat(run(0, KafkaAcls::new, "--list"))
                .contains("name=a,", "operation=ALL")
                .doesNotContain("name=b,");
    }

    @Test
    void aDeniedTopicIsNotReportedAsMissing() {
        assertThat(run(1, TopicDescribe::new, "denied")).contains("not authorised for topic denied");
    }
}
