package io.moldau.process;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.awaitility.Awaitility;

/** The controller with the highest epoch in the brokers' logs: only brokers can read the nodes of a quorum. */
public final class LoggedController implements ControllerView {
    private static final String ELECTED = " is the controller of epoch ";
    private static final Pattern ELECTION = Pattern.compile("(\\d+)" + ELECTED + "(\\d+)");

    private final Cluster cluster;

    public LoggedController(Cluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public int controller() {
        return Integer.parseInt(lastElection().group(1));
    }

    @Override
    public int controllerEpoch() {
        return Integer.parseInt(lastElection().group(2));
    }

    @Override
    public List<String> topics() throws IOException {
        try (DirectConnection connection = new DirectConnection(
                Map.of("bootstrap.servers", cluster.broker(controller()).bootstrap()))) {
            MetadataResponse metadata = (MetadataResponse) connection.send(MetadataRequest.Builder.allTopics());
            return metadata.topicMetadata().stream()
                    .map(MetadataResponse.TopicMetadata::topic)
                    .toList();
        }
    }

    private MatchResult lastElection() {
        return Awaitility.await("an election")
                .atMost(Limits.HANG)
                .pollDelay(Duration.ZERO)
                .until(() -> cluster.grep(ELECTED), lines -> !lines.isEmpty())
                .stream()
                .flatMap(line -> ELECTION.matcher(line).results())
                .max(Comparator.comparingInt(election -> Integer.parseInt(election.group(2))))
                .orElseThrow();
    }
}
