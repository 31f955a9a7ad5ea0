package io.moldau.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.moldau.admin.Admin;
import io.moldau.admin.ClusterAdmin;
import io.moldau.admin.Futures;
import io.moldau.config.ClientConfig;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A port that answers the first request with given bytes, and then ends the connection. */
class WrongListenerTest {

    /** ApiVersions with the one API Metadata; {@code ID} stands for the correlation id. */
    private static final String VERSIONS = "00000013ID00000200030000000c000000000000";

    @ParameterizedTest
    @CsvSource({
        "PLAINTEXT, 15030300020250, answers with TLS, SSL or SASL_SSL",
        "PLAINTEXT, '', a broker does that is starting, server.log",
        "PLAINTEXT, 485454502f312e3120343030, answers with HTTP, the port of a listener",
        "PLAINTEXT, " + VERSIONS + ", a listener with SASL, needs SASL_PLAINTEXT",
        "SSL, '', a broker that is starting, server.log",
        "SSL, '', as a listener without TLS does, PLAINTEXT or SASL_PLAINTEXT"
    })
    void theMessageSaysWhatHasAnswered(String protocol, String answer, String peer, String advice) throws IOException {
        try (ServerSocket port = new ServerSocket(0, 8, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
                Admin admin = ClusterAdmin.of(ClientConfig.of(Map.of(
                        "bootstrap.servers", "127.0.0.1:" + port.getLocalPort(), "security.protocol", protocol)))) {
            new Thread(() -> serve(port, answer)).start();

            assertThat(Explanation.of(catchThrowable(() -> Futures.await(admin.topics()))))
                    .startsWith("127.0.0.1:" + port.getLocalPort())
                    .contains(peer, advice)
                    .doesNotContain("no broker answers", "moldau dev", "with TLS does");
        }
    }

    private static void serve(ServerSocket port, String answer) {
        while (!port.isClosed()) {
            try (Socket client = port.accept()) {
                byte[] start = client.getInputStream().readNBytes(12);
                String id = HexFormat.of().formatHex(start, Math.min(8, start.length), start.length);
                client.getOutputStream().write(HexFormat.of().parseHex(answer.replace("ID", id)));
                if (!answer.isEmpty()) {
                    awaitSecondRequest(client, start);
                }
                client.shutdownOutput();
                client.getInputStream().transferTo(OutputStream.nullOutputStream());
            } catch (IOException e) {
                // The client has gone, or the test has ended.
            }
        }
    }

    private static void awaitSecondRequest(Socket client, byte[] start) throws IOException {
        client.getInputStream().skipNBytes(ByteBuffer.wrap(start).getInt() - 8 + 1);
    }
}
