package com.example.plugins;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.KafkaPrincipalSerde;
import org.apache.kafka.common.security.auth.SaslAuthenticationContext;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.policy.CreateTopicPolicy;

/** Three plug-ins of one company: the user TEAM_NAME owns the resources that begin with its team and a hyphen. */
public final class Teams {

    private Teams() {}

    /** Only this object knows the team: its name does not. */
    private static final class Member extends KafkaPrincipal {

        final String team;

        Member(String team, String name) {
            super("Member", name);
            this.team = team;
        }
    }

    /** Splits the name of a user into its team and its own name. */
    public static final class Principals implements KafkaPrincipalBuilder, KafkaPrincipalSerde {

        @Override
        public KafkaPrincipal build(AuthenticationContext context) {
            if (!(context instanceof SaslAuthenticationContext sasl)) {
                return KafkaPrincipal.ANONYMOUS;
            }
            String[] parts = sasl.server().getAuthorizationID().split("_", 2);
            return parts.length == 2
                    ? new Member(parts[0], parts[1])
                    : new KafkaPrincipal(KafkaPrincipal.USER_TYPE, parts[0]);
        }

        /** Kafka demands both methods, but with ZooKeeper it calls neither. */
        @Override
        public byte[] serialize(KafkaPrincipal principal) {
            throw new UnsupportedOperationException();
        }

        @Override
        public KafkaPrincipal deserialize(byte[] bytes) {
            throw new UnsupportedOperationException();
        }
    }

    /** Decides by the team. */
    public static final class Rights extends NameAuthorizer {

        @Override
        public List<AuthorizationResult> authorize(AuthorizableRequestContext context, List<Action> actions) {
            return context.principal() instanceof Member member
                    ? actions.stream()
                            .map(action ->
                                    result(action.resourcePattern().name().startsWith(member.team + "-")))
                            .toList()
                    : super.authorize(context, actions);
        }
    }

    /** Refuses topics with more than three partitions. */
    public static final class Topics implements CreateTopicPolicy {

        @Override
        public void configure(Map<String, ?> settings) {}

        @Override
        public void validate(RequestMetadata topic) {
            if (topic.numPartitions() != null && topic.numPartitions() > 3) {
                throw new PolicyViolationException("at most three partitions");
            }
        }

        @Override
        public void close() {}
    }
}
