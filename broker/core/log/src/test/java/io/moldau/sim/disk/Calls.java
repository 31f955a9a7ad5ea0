package io.moldau.sim.disk;

import io.moldau.broker.log.disk.WritesLostException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The calls of a {@link SimDisk}, for tests that count them or make a chosen one fail. */
final class Calls {

    private final Map<String, IOException> failures = new HashMap<>();
    private @Nullable List<String> recorded;
    private long left = Long.MAX_VALUE;

    void fail(String call, IOException error) {
        failures.put(call, error);
    }

    void failAfter(int count) {
        left = count;
    }

    boolean isGone() {
        return left < 0;
    }

    void heal() {
        failures.clear();
        left = Long.MAX_VALUE;
    }

    void record() {
        recorded = new ArrayList<>();
    }

    List<String> recorded() {
        if (recorded == null) {
            throw new IllegalStateException("the disk records no calls");
        }
        return List.copyOf(recorded);
    }

    /** Throws if the call is to fail. */
    void add(String call, String path) throws IOException {
        if (recorded != null) {
            recorded.add(call + " " + path);
        }
        if (--left < 0) {
            throw new IOException(call + " " + path + ": the disk is gone");
        }
        IOException failure = failures.get(call);
        if (failure != null) {
            failure.fillInStackTrace();
            throw call.equals("force") || call.equals("sync")
                    ? new WritesLostException(String.valueOf(failure.getMessage()), failure)
                    : failure;
        }
    }
}
