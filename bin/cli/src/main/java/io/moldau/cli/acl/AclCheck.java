package io.moldau.cli.acl;

import io.moldau.admin.Admin;
import io.moldau.admin.AuthorizerAnswers.Asked;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.ConfigValue;
import io.moldau.admin.Futures;
import io.moldau.broker.security.acl.AclDecision;
import io.moldau.broker.security.acl.AclImage;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.FormatOption;
import io.moldau.config.AuthorizerConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.security.acl.AclBinding;
import io.moldau.protocol.security.acl.AclEntry;
import io.moldau.protocol.security.acl.AclOperation;
import io.moldau.protocol.security.acl.PatternType;
import io.moldau.protocol.security.acl.ResourcePattern;
import io.moldau.report.Listing;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code moldau acl test}. Asks the authorizer if that is a plug-in. Otherwise decides with the brokers' own code, from
 * the ACLs and the settings of the controller.
 */
@Command(
        description = {
            "Says whether a user may perform operations, and which rule says so. Fails if one is denied.",
            "Without operations it tests all that the resources have."
        })
public final class AclCheck extends AdminCommand {

    @Option(names = "--user", paramLabel = "<name>", required = true, description = "The user")
    private String user = "";

    @Option(
            names = "--host",
            paramLabel = "<address>",
            description = "Its IP address (default: one that no ACL names; for a plug-in, yours)")
    private String host = AclEntry.ANY_HOST;

    @Mixin
    private OperationOptions operations = new OperationOptions();

    @Mixin
    private ResourceOptions resources = new ResourceOptions();

    @Mixin
    private FormatOption format = new FormatOption();

    /** A command that writes to {@code console}. */
    public AclCheck(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        String principal = AclText.principal(user);
        List<Asked> questions = questions();
        List<Verdict> verdicts = askPlugin(admin, principal, questions)
                .orElseGet(() -> decide(image(admin, console), principal, questions));
        Listing listing = new Listing("resource", "name", "operation", "allowed", "rule");
        for (int i = 0; i < questions.size(); i++) {
            Asked asked = questions.get(i);
            Verdict verdict = verdicts.get(i);
            listing.row(
                    asked.type().title(), asked.name(), asked.operation().title(), verdict.isAllowed(), verdict.rule());
        }
        listing.print(format.format(), console.out());
        if (!verdicts.stream().allMatch(Verdict::isAllowed)) {
            throw new Failure("an operation is denied to " + principal);
        }
    }

    private record Verdict(boolean isAllowed, String rule) {}

    private List<Asked> questions() {
        List<Asked> questions = new ArrayList<>();
        for (ResourcePattern resource : resources.required(PatternType.LITERAL)) {
            Set<AclOperation> named = operations.requiredOn(resource.type());
            for (AclOperation operation :
                    named.contains(AclOperation.ALL) ? resource.type().operations() : named) {
                questions.add(new Asked(resource.type(), resource.name(), operation));
            }
        }
        return questions;
    }

    private Optional<List<Verdict>> askPlugin(Admin admin, String principal, List<Asked> questions) {
        String address = host.equals(AclEntry.ANY_HOST) ? null : AclText.host(host);
        return Futures.await(admin.acls().askPlugin(principal, address, questions))
                .map(answers -> answers.allowed().stream()
                        .map(isAllowed -> new Verdict(isAllowed, answers.authorizer()))
                        .toList());
    }

    private List<Verdict> decide(AclImage image, String principal, List<Asked> questions) {
        return questions.stream()
                .map(asked ->
                        image.decide(principal, AclText.host(host), asked.operation(), asked.type(), asked.name()))
                .map(decision -> new Verdict(decision.isAllowed(), rule(decision)))
                .toList();
    }

    private AclImage image(Admin admin, Console console) {
        Map<ResourcePattern, List<AclEntry>> patterns = resources.list(admin.acls(), PatternType.MATCH).stream()
                .collect(Collectors.groupingBy(
                        AclBinding::pattern, Collectors.mapping(AclBinding::entry, Collectors.toList())));
        AclImage image = new AclImage(config(admin, console));
        for (Map.Entry<ResourcePattern, List<AclEntry>> each : patterns.entrySet()) {
            image = image.with(each.getKey(), each.getValue());
        }
        return image;
    }

    /** Kafka's brokers report whether the two authorizer keys are set, but hide their values. */
    private static AuthorizerConfig config(Admin admin, Console console) {
        List<String> keys = List.of(AuthorizerConfig.SUPER_USERS, AuthorizerConfig.ALLOW_IF_NO_ACL);
        Map<String, String> known = new HashMap<>();
        List<String> unknown = new ArrayList<>();
        ConfigResource controller =
                ConfigResource.broker(Futures.await(admin.cluster()).controller());
        try {
            for (ConfigValue setting : Futures.await(admin.configs().describe(controller))) {
                if (setting.value() != null) {
                    known.put(setting.name(), setting.value());
                } else if (keys.contains(setting.name())) {
                    unknown.add(setting.name());
                }
            }
        } catch (ApiException e) {
            if (e.error() != ErrorCode.CLUSTER_AUTHORIZATION_FAILED) {
                throw e;
            }
            unknown.addAll(keys);
        }
        String authorizer = known.getOrDefault(AuthorizerConfig.CLASS, "");
        if (AuthorizerConfig.isPlugin(authorizer)) {
            console.err()
                    .println("The broker cannot ask " + authorizer + ", which may decide otherwise than its ACLs.");
        }
        unknown.forEach(
                key -> console.err().println("The broker does not disclose " + key + ", which may allow more."));
        return new AuthorizerConfig(
                true,
                AuthorizerConfig.principals(known.getOrDefault(AuthorizerConfig.SUPER_USERS, "")),
                Boolean.parseBoolean(
                        known.getOrDefault(AuthorizerConfig.ALLOW_IF_NO_ACL, "").strip()));
    }

    private static String rule(AclDecision decision) {
        return switch (decision.reason()) {
            case SUPER_USER -> AuthorizerConfig.SUPER_USERS;
            case NO_ACL ->
                "the resource has no ACL, and " + AuthorizerConfig.ALLOW_IF_NO_ACL + "=" + decision.isAllowed();
            case ACL -> AclText.of(Objects.requireNonNull(decision.acl()));
            case NO_MATCH -> "none of the resource's ACLs allows it";
        };
    }
}
