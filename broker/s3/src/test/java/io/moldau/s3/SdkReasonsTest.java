package io.moldau.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.profiles.ProfileFile;

/** With the SDK's own messages, from sources that need no network. */
class SdkReasonsTest {

    private static String explained(String profile) {
        ProfileFile file = ProfileFile.builder()
                .type(ProfileFile.Type.CONFIGURATION)
                .content("[default]\n" + profile)
                .build();
        try (var chain = AwsCredentialsProviderChain.of(
                SystemPropertyCredentialsProvider.create(),
                ProfileCredentialsProvider.builder()
                        .profileFile(file)
                        .profileName("default")
                        .build())) {
            return SdkReasons.explain(catchThrowableOfType(SdkException.class, chain::resolveCredentials)
                    .rawMessage());
        }
    }

    @Test
    void keepsWhyARoleHasFailed() {
        assertThat(explained("role_arn = arn:aws:iam::1:role/broker\nsource_profile = absent"))
                .startsWith("the AWS SDK finds no credentials (Profile: ")
                .contains("'absent'")
                .doesNotContain("system settings", "ProfileFile");
    }

    @Test
    void refusesAProfileWithSsoByName() {
        assertThat(
                        explained(
                                "sso_start_url = https://127.0.0.1/\nsso_region = us-east-1\nsso_account_id = 1\nsso_role_name = broker"))
                .contains("a profile with SSO is not supported");
    }
}
