package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.HostPort;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.ScanRequest;
import io.moldau.protocol.message.ScanRequest.ScanPartition;
import io.moldau.protocol.message.ScanResponse;
import io.moldau.protocol.message.ScanResponse.ScanResult;
import io.moldau.protocol.record.LogRecord;
import io.moldau.protocol.record.MatchedRecords;
import io.moldau.protocol.record.ScanOption;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.client.Backoff;
import io.moldau.protocol.transport.client.BrokerClient;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import io.moldau.protocol.transport.client.RpcOptions;
import io.moldau.sim.runtime.SimClock;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.SimProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A client of broker 1 that runs one scan at a time, poll by poll, so that a story can change the cluster in between.
 */
final class ScanningClient {
    private static final int TIMEOUT_MS = 60_000;
    private static final int PORT = 9092;
    private static final int MAX_POLLS = 1_000;

    /** The matches of the scan so far. */
    final List<LogRecord> matches = new ArrayList<>();

    long deletedOffsets;

    private final World world;
    private final SimLoop loop;
    private final BrokerClient client;
    private ScanRequest poll = ScanRequest.builder().build();

    ScanningClient(World world) {
        this.world = world;
        SimProcess process = new SimProcess("scanner", world.timeline(), new SimClock(world.timeline()));
        this.loop = process.loop("scanner");
        RpcOptions options = new RpcOptions("scanner", TIMEOUT_MS, TIMEOUT_MS, 1, ConnectionOptions.defaults());
        Dialer dialer = new Dialer(
                world.network().transport("scanner", process, List.of(loop)), process.clock(), loop, options);
        this.client = new BrokerClient(
                new HostPort(world.broker(1).host(), PORT), dialer, new Backoff(100, 100, process.newChance()), 0);
    }

    /** Starts a scan for all records of partition 0, and lets the broker plan it. */
    ScanResponse start(String topic, ScanOption... options) {
        matches.clear();
        ScanResponse started = ask(
                ScanRequest.builder()
                        .topic(topic)
                        .options(ScanOption.encode(Set.of(options)))
                        .partitions(List.of(new ScanPartition(0, 0, -1)))
                        .build(),
                ScanResponse.class);
        poll = ScanRequest.builder().topic(topic).scanId(started.scanId()).build();
        world.runFor(500);
        return started;
    }

    /** Lets something happen during the next polls. */
    void schedule(long delayMs, Runnable event) {
        loop.schedule(delayMs, event);
    }

    ScanResponse poll() {
        ScanResponse response = ask(poll, ScanResponse.class);
        for (ScanResult result : response.results()) {
            matches.addAll(MatchedRecords.read(result.matches()));
            deletedOffsets += result.deletedOffsets();
        }
        return response;
    }

    /** Polls until the scan is complete or fails; returns the last response. */
    ScanResponse finish() {
        return Stream.generate(this::poll)
                .limit(MAX_POLLS)
                .filter(response -> response.complete() || response.errorCode() != 0)
                .findFirst()
                .orElseThrow();
    }

    /** Completes the scan, and returns the offsets of its matches. */
    List<Long> offsets() {
        assertThat(finish().errorMessage()).isNull();
        return matches.stream().map(LogRecord::offset).toList();
    }

    <R extends ApiMessage> R ask(ApiMessage request, Class<R> type) {
        List<R> responses = new ArrayList<>();
        loop.execute(() -> client.send(Call.of(request, type, TIMEOUT_MS, new RpcCallback<>() {
            @Override
            public void onResponse(R response, int version) {
                responses.add(response);
            }

            @Override
            public void onFailure(RpcFailure failure) {
                throw new AssertionError(failure.toString());
            }
        })));
        world.runUntil(() -> !responses.isEmpty(), TIMEOUT_MS, request);
        return responses.get(0);
    }
}
