package io.moldau.s3;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Shortens the messages of the SDK's chains, which go on for a page, to the reasons of the sources that were set up. */
final class SdkReasons {
    private static final int MAX_REASON_CHARS = 500;

    /** Where the next source's reason begins in the list. */
    private static final Pattern NEXT = Pattern.compile(", (?=[\\w.$]+Provider[(@])");

    /** A source with its fields or its hash code, before its reason. */
    private static final Pattern SOURCE =
            Pattern.compile("^(?:\\w+\\.)*(\\w+?)(?:Credentials)?Provider(?:\\(.*?\\)|@\\w+): ");

    /** What a source says that was not set up at all. */
    private static final List<String> UNUSED = List.of(
            "from system settings. Access key must",
            "Unable to load region from system settings",
            "Either the environment variable AWS_WEB_IDENTITY_TOKEN_FILE",
            "Cannot fetch credentials from container - neither");

    private SdkReasons() {}

    static String explain(String message) {
        if (message.startsWith("Unable to load credentials from any")) {
            String advice = message.contains("'sso' service module") || message.contains("'ssooidc' service module")
                    ? "a profile with SSO is not supported, because its login needs a person: set"
                            + " moldau.remote.s3.access.key.id and its secret, or use a role or a credential_process"
                    : "mend one of these sources, or set moldau.remote.s3.access.key.id and its secret";
            return "the AWS SDK finds no credentials (" + reasons(message) + "); " + advice;
        } else if (message.startsWith("Unable to load region")) {
            return "the AWS SDK finds no region (" + reasons(message) + "); set moldau.remote.s3.region";
        } else if (message.contains("PKIX path building failed")) {
            return message + "; name the store's certificate authority in moldau.remote.s3.ca.location";
        }
        return message;
    }

    private static String reasons(String message) {
        int list = message.indexOf(": [");
        String all = list < 0 ? message : message.substring(list + 3).replaceFirst("]$", "");
        return Arrays.stream(NEXT.split(all, -1))
                .filter(reason -> UNUSED.stream().noneMatch(reason::contains))
                .map(reason -> SOURCE.matcher(reason).replaceFirst("$1: ").replaceFirst(": ProfileFile\\(.*", ""))
                .map(reason -> reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS)))
                .collect(Collectors.joining("; "));
    }
}
