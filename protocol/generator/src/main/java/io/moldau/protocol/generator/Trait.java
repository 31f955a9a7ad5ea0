package io.moldau.protocol.generator;

import java.util.Arrays;

/** A fact that an API's schema states in its list {@code traits}. Each becomes a method of {@code ApiKey}. */
public enum Trait {
    OWN("own", "isOwn", "Whether the API is Moldau's own, which Kafka does not have"),
    BROKER_LISTENER(
            "brokerListener",
            "needsBrokerListener",
            "Whether a broker accepts requests only on the listeners that brokers use"),
    CHEAP_READ(
            "cheapRead",
            "isCheapRead",
            "Whether every broker answers by a cheap read, so that a client may repeat a request or ask two at once"),
    ADMINISTRATIVE(
            "administrative",
            "isAdministrative",
            "Whether a request is an administrator's change, which a broker drops once its client has disconnected");

    private final String word;
    private final String method;
    private final String doc;

    Trait(String word, String method, String doc) {
        this.word = word;
        this.method = method;
        this.doc = doc;
    }

    static Trait named(String word) {
        return Arrays.stream(values())
                .filter(trait -> trait.word.equals(word))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException("no trait " + word));
    }

    String method() {
        return method;
    }

    String doc() {
        return doc;
    }

    int bit() {
        return 1 << Arrays.asList(values()).indexOf(this);
    }
}
