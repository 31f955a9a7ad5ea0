package io.moldau.http;

import io.moldau.broker.network.authentication.ListenerCertificates;
import io.moldau.broker.network.authentication.Listeners;
import io.moldau.config.ConfigException;
import io.moldau.config.Settings;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.SecurityPort;
import io.moldau.protocol.security.Tls;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/** The certificate of the HTTP port, which is renewed by the same rules as those of the listeners. */
final class PortCertificates {

    private final Supplier<Settings> broker;
    private final ListenerCertificates certificates;
    private final Tls tls;
    private final Background reloads;

    /**
     * Loads the certificate. Blocks.
     *
     * @throws ConfigException if the key store cannot be used
     */
    PortCertificates(Supplier<Settings> broker, SecurityPort machine, Clock clock) {
        this.broker = broker;
        try {
            this.certificates = ListenerCertificates.ofHttpPort(broker.get(), machine, clock);
        } catch (ConfigException e) {
            throw new ConfigException("moldau.http.ssl.enable=true: " + e.getMessage());
        }
        this.tls = new Tls(certificates, machine.computingThreads("http-tls"));
        this.reloads = machine.computingThreads("http-certificates");
    }

    Tls tls() {
        return tls;
    }

    /** Looks for a new certificate again and again, as long as the loop runs. */
    void keepCurrent(Loop loop) {
        loop.schedule(
                Listeners.RELOAD_MS,
                () -> reloads.run(
                        () -> {
                            certificates.reload(broker.get());
                            return true;
                        },
                        loop,
                        (done, error) -> {
                            if (error != null) {
                                LoggerFactory.getLogger(PortCertificates.class)
                                        .warn("cannot look for a new certificate: {}", error.toString());
                            }
                            keepCurrent(loop);
                        }));
    }
}
