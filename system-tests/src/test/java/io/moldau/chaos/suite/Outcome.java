package io.moldau.chaos.suite;

import java.net.SocketTimeoutException;
import java.net.http.HttpTimeoutException;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;

/** How a test or a class has ended, from the best to the worst. */
enum Outcome {
    PASSED(0),
    /** A request, or a wait that reads no records, has reached its limit, and no assertion has failed. */
    OUT_OF_TIME(75),
    FAILED(1);

    /** The waits for a process, a leader or an ISR. Any other condition may stay false because a record is lost. */
    private static final Pattern WAITS_WITHOUT_RECORDS = Pattern.compile("io\\.moldau\\.process\\..*"
            + "|.*\\.(awaitState|awaitInSync|electPreferred|leaderEpoch|awaitAcknowledgements)");

    final int exitStatus;

    Outcome(int exitStatus) {
        this.exitStatus = exitStatus;
    }

    static Outcome ofExit(int status) {
        return Stream.of(values())
                .filter(outcome -> outcome.exitStatus == status)
                .findFirst()
                .orElse(FAILED);
    }

    /** A failed assertion anywhere in {@code failure} may be about a record, even if a wait has repeated it. */
    static Outcome of(Throwable failure) {
        return hasAssertion(failure) || !isTimeout(failure) ? FAILED : OUT_OF_TIME;
    }

    private static boolean hasAssertion(Throwable failure) {
        return failure instanceof AssertionError
                || Stream.concat(Stream.ofNullable(failure.getCause()), Stream.of(failure.getSuppressed()))
                        .anyMatch(Outcome::hasAssertion);
    }

    private static boolean isTimeout(Throwable failure) {
        return failure instanceof TimeoutException
                || (failure instanceof ConditionTimeoutException && readsNoRecords(failure))
                || failure instanceof SocketTimeoutException
                || failure instanceof HttpTimeoutException
                || failure instanceof org.apache.kafka.common.errors.TimeoutException
                || (failure.getCause() != null && isTimeout(failure.getCause()));
    }

    private static boolean readsNoRecords(Throwable wait) {
        return Stream.of(wait.getStackTrace())
                .map(frame -> frame.getClassName() + "." + frame.getMethodName())
                .anyMatch(WAITS_WITHOUT_RECORDS.asMatchPredicate());
    }

    Outcome orWorse(Outcome other) {
        return compareTo(other) < 0 ? other : this;
    }
}
