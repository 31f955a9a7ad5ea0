package io.moldau.broker.control;

import io.moldau.broker.partition.Partitions;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.ControlledShutdownRequest;
import io.moldau.protocol.message.ControlledShutdownResponse;
import io.moldau.protocol.runtime.Loop;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A controlled shutdown: before a clean shutdown, the controller moves leadership from this broker to other replicas,
 * so that clients hardly notice the stop. Before this broker sends the request, the other in-sync replicas copy the
 * acknowledged records that they lack, which usually takes one fetch. Some partitions may have no other in-sync replica
 * at the moment; this broker retries a few times, and then stops nevertheless. On the controller loop; used once.
 */
public final class ControlledShutdown {

    /**
     * How long a slow follower may delay the stop. Records that it still lacks afterwards are lost if it becomes the
     * leader.
     */
    private static final int HAND_OVER_MS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(ControlledShutdown.class);

    private final int brokerId;
    private final LongSupplier brokerEpoch;
    private final ControllerChannel controller;
    private final Partitions partitions;
    private final Loop loop;
    private final Retries retries;

    /**
     * How long to retry.
     *
     * @param attempts at least 1
     * @param backoffMs between two attempts
     * @param timeoutMs how long to wait for each response
     */
    public record Retries(int attempts, long backoffMs, long timeoutMs) {}

    /** @param brokerEpoch of this broker's registration; read on the loop */
    public ControlledShutdown(
            int brokerId,
            LongSupplier brokerEpoch,
            ControllerChannel controller,
            Partitions partitions,
            Loop loop,
            Retries retries) {
        this.brokerId = brokerId;
        this.brokerEpoch = brokerEpoch;
        this.controller = controller;
        this.partitions = partitions;
        this.loop = loop;
        this.retries = retries;
    }

    /** Starts the controlled shutdown; {@code done} runs once, on the loop. */
    public void begin(Runnable done) {
        attempt(retries.attempts(), done);
    }

    private void attempt(int left, Runnable done) {
        partitions.handOver(HAND_OVER_MS, loop, () -> sendRequest(left, done));
    }

    private void sendRequest(int left, Runnable done) {
        ControlledShutdownRequest request = ControlledShutdownRequest.builder()
                .brokerId(brokerId)
                .brokerEpoch(brokerEpoch.getAsLong())
                .build();
        controller.send(ControllerCall.of(request), retries.timeoutMs(), answer -> {
            if (isHandedOver(answer)) {
                LOG.info("broker {} has handed over its leadership", brokerId);
                done.run();
                return;
            }
            partitions.keepLeading();
            if (left > 1) {
                loop.schedule(retries.backoffMs(), () -> attempt(left - 1, done));
            } else {
                LOG.warn("broker {} stops although it still leads partitions that have other replicas", brokerId);
                done.run();
            }
        });
    }

    private static boolean isHandedOver(Optional<ApiMessage> answer) {
        return answer.isPresent()
                && answer.get() instanceof ControlledShutdownResponse response
                && response.errorCode() == ErrorCode.NONE.code()
                && response.remainingPartitions().isEmpty();
    }
}
