package io.moldau.broker.api.stray;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.maintenance.stray.Strays;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.DescribeStraysRequest;
import io.moldau.protocol.message.DescribeStraysResponse;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Answers DescribeStrays: this broker's strays, and the logs of the replicas that the request names. Stateless. */
public final class DescribeStraysHandler implements ApiHandler<DescribeStraysRequest> {

    private final Strays strays;

    public DescribeStraysHandler(Strays strays) {
        this.strays = strays;
    }

    @Override
    public void handle(Request request, DescribeStraysRequest message) {
        Set<TopicPartition> replicas = message.replicas().stream()
                .map(each -> new TopicPartition(each.topic(), each.partition()))
                .collect(Collectors.toCollection(TreeSet::new));
        StrayCalls.answer(
                request,
                strays.loop(),
                () -> strays.describe(replicas)
                        .thenApply(logs -> DescribeStraysResponse.builder()
                                .offlineLogDirs(strays.offlineLogDirs())
                                .logs(logs)
                                .build()));
    }
}
