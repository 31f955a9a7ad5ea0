package io.moldau.broker.network.authentication;

import io.moldau.config.BrokerConfig;
import io.moldau.protocol.api.ApiException;
import java.util.Optional;
import java.util.function.Consumer;

/** The listeners of a broker without sockets, which can make every change. */
public final class FakeOpenListeners implements OpenListeners {

    @Override
    public void verify(BrokerConfig next) {}

    @Override
    public void apply(Consumer<Optional<ApiException>> done) {
        done.accept(Optional.empty());
    }
}
