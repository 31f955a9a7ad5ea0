package io.moldau.protocol.security.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.protocol.security.AuthenticationException;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.ServerMechanism;
import org.jspecify.annotations.Nullable;

/** The broker's end of OAUTHBEARER (RFC 7628). */
final class OAuthServer implements ServerMechanism {
    private static final int MAX_MESSAGE_BYTES = 128 * 1024;
    private static final String INVALID_TOKEN = "{\"status\":\"invalid_token\"}";

    private final JwtValidator validator;

    OAuthServer(JwtValidator validator) {
        this.validator = validator;
    }

    @Override
    public Exchange begin() {
        return new OAuthExchange();
    }

    private final class OAuthExchange implements Exchange {
        /** Thrown once the client has answered the error (section 3.2.3), even if it answers with another token. */
        private @Nullable AuthenticationException refusal;

        private @Nullable String accepted;

        @Override
        public @Nullable Object evidence() {
            return accepted == null ? null : validator.describe(accepted);
        }

        @Override
        public Step evaluate(byte[] response) throws AuthenticationException {
            if (refusal != null) {
                throw refusal;
            }
            Gs2Message message = Gs2Message.parse(SaslText.decode(response, MAX_MESSAGE_BYTES));
            String token = OAuthMessage.token(message.body());
            Identity identity;
            try {
                identity = validator.validate(token);
            } catch (AuthenticationException e) {
                refusal = e;
                return new Step(INVALID_TOKEN.getBytes(UTF_8), null);
            }
            SaslText.checkAuthorizationId(
                    message.authorizationId(), identity.principal().name());
            accepted = token;
            return new Step(new byte[0], identity);
        }
    }
}
