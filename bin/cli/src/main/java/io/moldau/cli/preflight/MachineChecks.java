package io.moldau.cli.preflight;

import io.moldau.config.BrokerConfig;
import io.moldau.config.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Map;

/** What Moldau's start needs of this machine beside the log directories. */
final class MachineChecks {

    private MachineChecks() {}

    static void examine(Subject subject, Map<String, String> environment, Report report) {
        String logs = environment.getOrDefault("LOG_DIR", "");
        if (!logs.isEmpty() && !DiskChecks.canCreate(Path.of(logs))) {
            report.obstacle(
                    "server_log",
                    "LOG_DIR=" + logs + ": this user cannot write there",
                    "Moldau does not start without its server.log",
                    "run preflight as the broker's user; if you did, let LOG_DIR name a directory of that user");
        }
        BrokerConfig config = subject.file().config();
        HostPort http = config == null ? null : config.http().address();
        LiveCluster cluster = subject.cluster();
        if (http != null && cluster != null && !cluster.isMoldau(subject.broker())) {
            try (ServerSocket socket = new ServerSocket()) {
                socket.bind(new InetSocketAddress(http.host(), http.port()));
            } catch (IOException e) {
                report.obstacle(
                        "http_port",
                        "cannot listen on " + http + ": " + e.getMessage(),
                        "Moldau does not start without its HTTP port",
                        "choose another moldau.http.host or moldau.http.port");
            }
        }
    }
}
