package io.moldau.broker.coordinator.sharestate;

import io.moldau.broker.coordinator.sharestate.ShareStateStore.Loaded;
import io.moldau.protocol.api.ErrorCode;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a {@link StateCall}.
 *
 * @param loaded only for a read without an error
 */
public record StateReply(ErrorCode error, @Nullable Loaded loaded) {
    public static final StateReply WRITTEN = failed(ErrorCode.NONE);

    public static StateReply failed(ErrorCode error) {
        return new StateReply(error, null);
    }

    /** The same error for each of the calls. */
    public static List<StateReply> failed(List<StateCall> calls, ErrorCode error) {
        return Collections.nCopies(calls.size(), failed(error));
    }
}
