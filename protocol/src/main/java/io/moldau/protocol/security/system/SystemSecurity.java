package io.moldau.protocol.security.system;

import io.moldau.config.ClientConfig;
import io.moldau.config.Settings;
import io.moldau.config.SslConfig;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.system.BackgroundThreads;
import io.moldau.protocol.runtime.system.SystemClock;
import io.moldau.protocol.security.ClientMechanism;
import io.moldau.protocol.security.ClientSecurity;
import io.moldau.protocol.security.ScramCredentials;
import io.moldau.protocol.security.SecurityPort;
import io.moldau.protocol.security.ServerMechanism;
import io.moldau.protocol.security.Tls;
import io.moldau.protocol.security.TlsContext;
import io.moldau.protocol.security.sasl.SaslMechanisms;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The {@link SecurityPort} of this machine. Stateless; a subclass may provide threads of its own. */
public class SystemSecurity implements SecurityPort {

    public static final SystemSecurity INSTANCE = new SystemSecurity();

    /** A dynamic setting may name any file; all public certificate authorities together take 200 kB. */
    private static final long MAX_STORE_BYTES = 16 << 20;

    private static final int WAITING_THREADS = 4;

    /** A handshake behind this many others would hardly begin before its client gives up. */
    protected static final int MAX_QUEUED = 1_000;

    protected SystemSecurity() {}

    /**
     * Loads what the security protocol of a client needs. Blocks.
     *
     * @param name prefix of the threads' names
     * @throws io.moldau.config.ConfigException if a store or the credentials cannot be used
     */
    public ClientSecurity ofClient(ClientConfig config, String name) {
        Tls tls = null;
        if (config.securityProtocol().hasTls()) {
            TlsContext context = TlsContext.load(SslConfig.ofClient(config.settings()), this);
            tls = new Tls(() -> context, computingThreads(name + "-tls"));
        }
        return new ClientSecurity(
                tls,
                config.securityProtocol().hasSasl()
                        ? new ClientSecurity.Sasl(
                                SaslMechanisms.ofClient(config.settings(), SystemClock.INSTANCE),
                                waitingThreads(name + "-sasl"))
                        : null);
    }

    @Override
    public byte[] read(String location) throws IOException {
        Path file = Path.of(location);
        if (Files.isDirectory(file)) {
            throw new IOException("this is a directory, not a file");
        }
        if (!Files.isRegularFile(file)) {
            throw new IOException("there is no such file");
        }
        if (!Files.isReadable(file)) {
            throw new IOException("this user may not read the file");
        }
        if (Files.size(file) > MAX_STORE_BYTES) {
            throw new IOException("the file has more than " + MAX_STORE_BYTES + " bytes");
        }
        return Files.readAllBytes(file);
    }

    @Override
    public Map<String, ServerMechanism> serverMechanisms(
            Settings broker, String listener, ScramCredentials credentials) {
        return SaslMechanisms.ofListener(broker, listener, credentials, SystemClock.INSTANCE);
    }

    @Override
    public ClientMechanism interBrokerMechanism(Settings broker, String listener) {
        return SaslMechanisms.ofBroker(broker, listener, SystemClock.INSTANCE);
    }

    @Override
    public Background computingThreads(String name) {
        return new BackgroundThreads(name, Math.max(1, Runtime.getRuntime().availableProcessors() / 2), MAX_QUEUED);
    }

    @Override
    public Background waitingThreads(String name) {
        return new BackgroundThreads(name, WAITING_THREADS, MAX_QUEUED);
    }

    @Override
    public List<String> addressesOf(String host) {
        try {
            return Stream.of(InetAddress.getAllByName(host))
                    .map(InetAddress::getHostAddress)
                    .toList();
        } catch (UnknownHostException e) {
            return List.of();
        }
    }
}
