package io.moldau.config;

import java.util.Objects;

/**
 * The settings of delegation tokens.
 *
 * @param secretKey signs the tokens; empty if they are switched off
 * @param maxLifetimeMs from the creation of a token to the latest expiry that a renewal can reach
 * @param renewPeriodMs how long a token is valid after its creation, and after a renewal that names no period
 * @param checkIntervalMs how often a broker deletes expired tokens
 */
public record TokenConfig(String secretKey, long maxLifetimeMs, long renewPeriodMs, long checkIntervalMs) {

    /** From the settings of a broker. */
    public static TokenConfig of(Settings settings) {
        return new TokenConfig(
                Objects.requireNonNullElse(settings.findString("delegation.token.secret.key"), ""),
                settings.getLong("delegation.token.max.lifetime.ms"),
                settings.getLong("delegation.token.expiry.time.ms"),
                settings.getLong("delegation.token.expiry.check.interval.ms"));
    }

    public boolean isEnabled() {
        return !secretKey.isEmpty();
    }

    @Override
    public String toString() {
        return "delegation tokens " + (isEnabled() ? "on" : "off");
    }
}
