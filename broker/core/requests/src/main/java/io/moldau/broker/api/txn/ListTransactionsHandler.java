package io.moldau.broker.api.txn;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.coordinator.Coordinators;
import io.moldau.broker.coordinator.txn.TransactionCoordinator;
import io.moldau.broker.coordinator.txn.TransactionCoordinator.Listed;
import io.moldau.broker.coordinator.txn.TransactionMetadata;
import io.moldau.broker.coordinator.txn.TransactionState;
import io.moldau.broker.network.Request;
import io.moldau.broker.pattern.NameFilter;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.ListTransactionsRequest;
import io.moldau.protocol.message.ListTransactionsResponse;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Clock;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Lists the transactional ids that this broker coordinates. */
public final class ListTransactionsHandler implements ApiHandler<ListTransactionsRequest> {

    private final Coordinators<TransactionCoordinator> coordinators;
    private final Clock clock;
    private final Background jobThreads;

    /** @param jobThreads match the patterns of clients */
    public ListTransactionsHandler(
            Coordinators<TransactionCoordinator> coordinators, Clock clock, Background jobThreads) {
        this.jobThreads = jobThreads;
        this.coordinators = coordinators;
        this.clock = clock;
    }

    @Override
    public void handle(Request request, ListTransactionsRequest message) {
        Predicate<TransactionMetadata> filter = filter(message, clock.wallMs());
        coordinators.<List<Listed>>queryAll(
                request.loop(),
                (coordinator, reply) -> reply.accept(coordinator.list(filter)),
                (lists, someStillLoad) -> {
                    if (someStillLoad) {
                        request.respond(failed(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS));
                    } else {
                        request.decide(access -> visible(access, lists), visible -> respond(request, message, visible));
                    }
                });
    }

    private static List<Listed> visible(Access access, List<List<Listed>> lists) {
        return lists.stream()
                .flatMap(List::stream)
                .filter(each -> access.allowsQuietly(Permission.DESCRIBE_TRANSACTIONAL_ID, each.id()))
                .toList();
    }

    private void respond(Request request, ListTransactionsRequest message, List<Listed> visible) {
        String pattern = message.transactionalIdPattern();
        if (pattern == null || pattern.isEmpty()) {
            request.respond(response(message, visible));
            return;
        }
        jobThreads.run(
                () -> NameFilter.matching(pattern, visible, Listed::id),
                request.loop(),
                (matching, error) -> request.respond(
                        matching != null
                                ? response(message, matching)
                                : failed(
                                        error instanceof ApiException refusal
                                                ? refusal.error()
                                                : ErrorCode.UNKNOWN_SERVER_ERROR)));
    }

    private static Predicate<TransactionMetadata> filter(ListTransactionsRequest message, long nowMs) {
        Set<String> states = new HashSet<>(message.stateFilters());
        Set<Long> producerIds = new HashSet<>(message.producerIdFilters());
        long longerThanMs = message.durationFilter();
        return metadata -> (producerIds.isEmpty()
                        || producerIds.contains(metadata.producer().id()))
                && (states.isEmpty() || states.contains(metadata.state().shownAs()))
                && (longerThanMs < 0 || nowMs - metadata.startMs() > longerThanMs);
    }

    private static ListTransactionsResponse response(ListTransactionsRequest message, List<Listed> listed) {
        return ListTransactionsResponse.builder()
                .unknownStateFilters(message.stateFilters().stream()
                        .filter(state -> TransactionState.named(state).isEmpty())
                        .toList())
                .transactionStates(listed.stream()
                        .map(each -> new ListTransactionsResponse.TransactionState(
                                each.id(),
                                each.metadata().producer().id(),
                                each.metadata().state().shownAs()))
                        .toList())
                .build();
    }

    private static ListTransactionsResponse failed(ErrorCode error) {
        return ListTransactionsResponse.builder().errorCode(error.code()).build();
    }

    @Override
    public ApiMessage failure(ListTransactionsRequest message, ApiException error) {
        return failed(error.error());
    }
}
