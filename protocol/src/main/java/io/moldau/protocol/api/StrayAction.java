package io.moldau.protocol.api;

import java.util.stream.Stream;

/** What AlterStray asks of a broker, with its number in the request. */
public enum StrayAction {
    /** Gives a stray an alias that follows it through every rename, and sets it aside if it lies in place. */
    CHOOSE(0),
    /** Sets the log of a replica aside, while its partition has no leader. */
    SET_ASIDE(1),
    /** Makes a stray the log of a partition, while that has no leader. */
    ADOPT(2),
    /** Deletes a stray that is set aside. */
    DISCARD(3);

    private final byte code;

    StrayAction(int code) {
        this.code = (byte) code;
    }

    public byte code() {
        return code;
    }

    /** The action with this number; throws an {@link ApiException} for an unknown one. */
    public static StrayAction of(byte code) {
        return Stream.of(values())
                .filter(action -> action.code == code)
                .findFirst()
                .orElseThrow(() -> new ApiException(ErrorCode.INVALID_REQUEST, "unknown action " + code));
    }
}
