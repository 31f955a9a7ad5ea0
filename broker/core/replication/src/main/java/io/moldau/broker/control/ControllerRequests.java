package io.moldau.broker.control;

import io.moldau.broker.metadata.HeldTopics;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.broker.partition.Replicas;
import io.moldau.controller.store.ControllerEpochNode;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.DescribeLogEndsRequest;
import io.moldau.protocol.message.DescribeLogEndsResponse;
import io.moldau.protocol.message.DescribeLogEndsResponse.LogEndTopicResult;
import io.moldau.protocol.message.LeaderAndIsrRequest;
import io.moldau.protocol.message.LeaderAndIsrResponse;
import io.moldau.protocol.message.StopReplicaRequest;
import io.moldau.protocol.message.StopReplicaResponse;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.message.UpdateMetadataResponse;
import io.moldau.protocol.runtime.ContainedLoop;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the controller's LeaderAndIsr, UpdateMetadata, StopReplica and DescribeLogEnds requests, on the controller
 * loop. It refuses those of a former controller, and those for an earlier registration of this broker. All requests
 * wait until this broker knows its own broker epoch: a request for its previous process must not make it a leader,
 * since a crash may have lost records that the previous process had.
 *
 * <p>A request waits until the one before it is answered, so that clients do not see a leader that has yet to open its
 * log.
 */
public final class ControllerRequests {

    private static final Logger LOG = LoggerFactory.getLogger(ControllerRequests.class);
    private static final long RETRY_MS = 100;

    private final int brokerId;
    private final Loop loop;
    private final MetadataStore store;
    private final MetadataCache metadata;
    private final Replicas replicas;

    /** A controller has one request in flight, and bounds those that wait on its side. */
    private final Queue<Runnable> queue = new ArrayDeque<>();

    private boolean busy;

    /** Whether this broker knows its broker epoch. */
    private boolean registered;

    /** The controller epoch as last read from the store. */
    private int storedEpoch;

    /** @param loop the controller loop, which is also the store's */
    public ControllerRequests(int brokerId, Loop loop, MetadataStore store, MetadataCache metadata, Replicas replicas) {
        this.brokerId = brokerId;
        this.loop = loop;
        this.store = store;
        this.metadata = metadata;
        this.replicas = replicas;
    }

    /**
     * Handles a request of a controller. Any thread may call.
     *
     * @param respond receives the response on the controller loop, when the request has taken effect
     */
    public void handle(ApiMessage request, Consumer<ApiMessage> respond) {
        handle(request, request.apiKey().highestVersion(), respond);
    }

    /** The same for a request that was read in {@code version}; the response has that version's layout. */
    public void handle(ApiMessage received, int version, Consumer<ApiMessage> respond) {
        loop.run(() -> {
            queue.add(() -> {
                ApiMessage request = OlderLayouts.request(received, version, metadata.image());
                checkEpoch(request, version, false, response -> {
                    respond.accept(OlderLayouts.response(request, response, version));
                    busy = false;
                    loop.execute(this::next); // not a recursion: thousands may wait
                });
            });
            next();
        });
    }

    /** Called when this broker has registered and its metadata has the new broker epoch. */
    public void onRegistered() {
        loop.assertOnLoop();
        registered = true;
        next();
    }

    private void next() {
        if (registered && !busy && !queue.isEmpty()) {
            busy = true;
            queue.remove().run();
        }
    }

    /**
     * Refuses a controller epoch that is higher than the one in the store. If a broker accepted it, the broker would
     * then refuse the real controller's requests. An election stores the epoch before the new controller sends its
     * first request, in Moldau as in Kafka; the request waits as long as the epoch cannot be read.
     *
     * @param synced whether the store was synced for this request: before that, an older epoch may have been read
     */
    private void checkEpoch(ApiMessage request, int version, boolean synced, Consumer<ApiMessage> respond) {
        int epoch = controllerEpoch(request);
        if (epoch <= storedEpoch) {
            attempt(request, version, respond);
            return;
        }
        store.read(StorePaths.CONTROLLER_EPOCH, read -> {
            Outcome<Integer> stored = read.map(node ->
                    node.isEmpty() ? 0 : ControllerEpochNode.decode(node.get().data()));
            if (!stored.isDone()) {
                LOG.debug("controller epoch {} cannot be checked yet: {}", epoch, stored);
                loop.schedule(RETRY_MS, () -> checkEpoch(request, version, false, respond));
                return;
            }
            storedEpoch = Math.max(storedEpoch, stored.value());
            if (epoch <= storedEpoch) {
                attempt(request, version, respond);
            } else if (synced) {
                LOG.warn("refuses a request with controller epoch {}: the store has epoch {}", epoch, storedEpoch);
                respond.accept(refusal(request, ErrorCode.STALE_CONTROLLER_EPOCH));
            } else {
                sync(request, version, respond);
            }
        });
    }

    /** The ZooKeeper server of this broker may lag behind. A no-op transaction forces it to catch up. */
    private void sync(ApiMessage request, int version, Consumer<ApiMessage> respond) {
        StoreOp nothing = new StoreOp.Check(StorePaths.BROKER_IDS, StoreOp.ANY_VERSION);
        store.commit(List.of(nothing), synced -> {
            if (synced.isDone()) {
                checkEpoch(request, version, true, respond);
            } else {
                loop.schedule(RETRY_MS, () -> checkEpoch(request, version, false, respond));
            }
        });
    }

    private static int controllerEpoch(ApiMessage request) {
        if (request instanceof UpdateMetadataRequest update) {
            return update.controllerEpoch();
        } else if (request instanceof LeaderAndIsrRequest leaderAndIsr) {
            return leaderAndIsr.controllerEpoch();
        } else if (request instanceof DescribeLogEndsRequest logEnds) {
            return logEnds.controllerEpoch();
        }
        return ((StopReplicaRequest) request).controllerEpoch();
    }

    /** A request that this broker cannot handle is answered with an error, and the next one is handled. */
    private void attempt(ApiMessage request, int version, Consumer<ApiMessage> respond) {
        ContainedLoop.contain(() -> dispatch(request, version, respond), failure -> {
            loop.onContained("a controller's " + request.apiKey().apiName(), failure);
            respond.accept(refusal(request, ErrorCode.UNKNOWN_SERVER_ERROR));
        });
    }

    private static ApiMessage refusal(ApiMessage request, ErrorCode error) {
        return switch (request.apiKey()) {
            case LEADER_AND_ISR ->
                LeaderAndIsrResponse.builder().errorCode(error.code()).build();
            case STOP_REPLICA ->
                StopReplicaResponse.builder().errorCode(error.code()).build();
            case DESCRIBE_LOG_ENDS ->
                DescribeLogEndsResponse.builder().errorCode(error.code()).build();
            default -> UpdateMetadataResponse.builder().errorCode(error.code()).build();
        };
    }

    private void dispatch(ApiMessage request, int version, Consumer<ApiMessage> respond) {
        if (request instanceof UpdateMetadataRequest update) {
            update(update, version, respond);
        } else if (request instanceof LeaderAndIsrRequest leaderAndIsr) {
            lead(leaderAndIsr, respond);
        } else if (request instanceof StopReplicaRequest stop) {
            stop(stop, respond);
        } else if (request instanceof DescribeLogEndsRequest logEnds) {
            describe(logEnds, respond);
        } else {
            throw new IllegalArgumentException("not a request of a controller: " + request.apiKey());
        }
    }

    private void update(UpdateMetadataRequest request, int version, Consumer<ApiMessage> respond) {
        UpdateMetadataResponse response = metadata.apply(request, version);
        if (response.errorCode() == ErrorCode.NONE.code()) {
            replicas.deleteStrays(request, brokerId, () -> {
                if (request.wantsDigest()) {
                    nameDigest(respond);
                } else if (!request.fact().isEmpty()) {
                    DerivedRequests.of(request, metadata.image(), brokerId)
                            .ifPresentOrElse(
                                    derived -> apply(derived, version, respond), () -> respond.accept(response));
                } else {
                    respond.accept(response);
                }
            });
        } else {
            respond.accept(response);
        }
    }

    /** After any error the controller sends its own requests, whose answers tell it of the error. */
    private void apply(DerivedRequests derived, int version, Consumer<ApiMessage> respond) {
        Consumer<ApiMessage> confirm = updated -> respond.accept(
                UpdateMetadataResponse.builder().hasDerived(!hasError(updated)).build());
        if (derived.roles().topicStates().isEmpty()) {
            attempt(derived.metadata(), version, confirm);
            return;
        }
        lead(derived.roles(), taken -> {
            if (hasError(taken)) {
                confirm.accept(taken);
            } else {
                attempt(derived.metadata(), version, confirm);
            }
        });
    }

    private static boolean hasError(ApiMessage response) {
        IntStream.Builder errors = IntStream.builder();
        response.errorCodes(errors);
        return errors.build().anyMatch(error -> error != ErrorCode.NONE.code());
    }

    /** A response without a digest asks for the whole state. */
    private void nameDigest(Consumer<ApiMessage> respond) {
        RoleCheck.run(
                replicas.partitions(),
                metadata.image(),
                loop,
                hasRoles -> respond.accept(UpdateMetadataResponse.builder()
                        .digest(hasRoles ? new HeldTopics(metadata).digest().sums() : List.of())
                        .build()));
    }

    private void lead(LeaderAndIsrRequest request, Consumer<ApiMessage> respond) {
        ErrorCode refusal = metadata.check(request.controllerEpoch(), request.brokerEpoch());
        if (refusal == ErrorCode.NONE) {
            metadata.applyLeaderAndIsr(request, brokerId);
            replicas.applyLeaderAndIsr(request, respond::accept);
        } else {
            respond.accept(refusal(request, refusal));
        }
    }

    private void stop(StopReplicaRequest request, Consumer<ApiMessage> respond) {
        ErrorCode refusal = metadata.check(request.controllerEpoch(), request.brokerEpoch());
        if (refusal == ErrorCode.NONE) {
            replicas.stop(request, respond::accept);
        } else {
            respond.accept(refusal(request, refusal));
        }
    }

    private void describe(DescribeLogEndsRequest request, Consumer<ApiMessage> respond) {
        ErrorCode refusal = metadata.check(request.controllerEpoch(), request.brokerEpoch());
        if (refusal == ErrorCode.NONE) {
            replicas.describeLogEnds(request, response -> respond.accept(withTopicIds(response)));
        } else {
            respond.accept(refusal(request, refusal));
        }
    }

    /** A new controller needs the id of a topic whose node has lost it, also if no replica can answer. */
    private DescribeLogEndsResponse withTopicIds(DescribeLogEndsResponse response) {
        List<LogEndTopicResult> topics = new ArrayList<>(response.topics().size());
        for (LogEndTopicResult topic : response.topics()) {
            TopicMetadata known = metadata.image().topic(topic.name());
            topics.add(new LogEndTopicResult(topic.name(), topic.partitions(), known == null ? Uuid.ZERO : known.id()));
        }
        return new DescribeLogEndsResponse(response.errorCode(), topics);
    }
}
