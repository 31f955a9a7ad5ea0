package io.moldau.broker.network.authentication;

import io.moldau.config.BrokerConfig;
import io.moldau.config.BrokerOverrides;
import io.moldau.config.ConfigException;
import io.moldau.config.PasswordEncoder;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Prepares changes of this broker's dynamic settings for the store: encrypts new passwords, and refuses key and trust
 * stores that a listener would reject, settings with which the broker would not start again, and changes of listeners
 * that it cannot apply. Immutable; any thread.
 *
 * @param loop receives the results
 */
public record SecurityChanges(
        Listeners listeners, OpenListeners open, RandomGenerator random, Background background, Loop loop) {
    /** Decrypting each password takes milliseconds whenever a setting changes; a listener has six at most. */
    private static final int MAX_PASSWORDS = 100;

    private static final Pattern LISTENER_KEY = Pattern.compile("\\b(ssl|sasl)\\.");

    /** Whether a broker's settings have anything to {@link #prepare}. */
    public static boolean concerns(Map<String, String> settings) {
        return !concerned(settings).isEmpty();
    }

    private static Map<String, String> concerned(Map<String, String> settings) {
        Map<String, String> some = new HashMap<>(settings);
        some.keySet()
                .removeIf(name -> !LISTENER_KEY.matcher(name).find()
                        && !BrokerOverrides.isOfListeners(name)
                        && !PasswordEncoder.isPassword(name));
        return some;
    }

    /** Whether a change sets or removes a key that opens, closes or advertises listeners. */
    public static boolean changesListeners(Map<String, String> before, Map<String, String> after, Set<String> named) {
        return Stream.concat(named.stream(), before.keySet().stream().filter(name -> !after.containsKey(name)))
                .anyMatch(BrokerOverrides::isOfListeners);
    }

    /**
     * Prepares one change in the background.
     *
     * @param before as stored
     * @param after with the new passwords in clear text
     * @param named the keys that the request sets, also to the values that they have
     * @param inForce derives the configuration from stored settings
     * @param done receives the stored form of each new password by its key, or a {@link ConfigException}
     */
    public void prepare(
            Map<String, String> before,
            Map<String, String> after,
            Set<String> named,
            Function<Map<String, String>, BrokerConfig> inForce,
            BiConsumer<@Nullable Map<String, String>, @Nullable Throwable> done) {
        background.run(
                () -> {
                    BrokerConfig current = inForce.apply(before);
                    Map<String, String> encrypted = encrypt(before, after, new PasswordEncoder(current.settings()));
                    Map<String, String> stored = new HashMap<>(after);
                    stored.putAll(encrypted);
                    boolean differs = !concerned(stored).equals(concerned(before));
                    if (differs
                            || named.stream()
                                    .anyMatch(name -> LISTENER_KEY.matcher(name).find())) {
                        listeners.verify(current, inForce.apply(stored), named);
                    }
                    if (differs) {
                        listeners.verifyNextStart(current, inForce.apply(stored));
                    }
                    if (changesListeners(before, after, named)) {
                        open.verify(inForce.apply(stored));
                    }
                    return encrypted;
                },
                loop,
                done);
    }

    private Map<String, String> encrypt(
            Map<String, String> before, Map<String, String> after, PasswordEncoder encoder) {
        Map<String, String> passwords = new HashMap<>(after);
        passwords.keySet().removeIf(name -> !PasswordEncoder.isPassword(name));
        if (passwords.size() > MAX_PASSWORDS) {
            throw new ConfigException("a broker stores at most " + MAX_PASSWORDS + " passwords");
        }
        passwords.entrySet().removeAll(before.entrySet());
        passwords.replaceAll((name, password) -> encoder.encode(password, random));
        return passwords;
    }
}
