package io.moldau.broker.inspect.query.h2;

import io.moldau.broker.inspect.query.QueryResult;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.LogSafe;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One life of the query worker, as the broker sees it. For one thread, which blocks. */
final class WorkerProcess {
    /** The exit code of {@code -XX:+ExitOnOutOfMemoryError}. */
    private static final int OUT_OF_MEMORY = 3;

    private static final int MAX_ERROR_BYTES = 2_000;
    private static final Logger LOG = LoggerFactory.getLogger(WorkerProcess.class);

    private final Process process;
    private final long heapBytes;
    private volatile boolean isKilled;

    /** Starts the process. It gets neither the broker's options nor its environment, which may hold secrets. */
    WorkerProcess(long heapBytes) throws IOException {
        ProcessBuilder command = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xms32m",
                "-Xmx" + heapBytes,
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "-Xlog:disable",
                "-XX:+DisplayVMOutputToStderr",
                "-Djdk.serialFilter=!*",
                "-Duser.language=en",
                "-cp",
                System.getProperty("java.class.path"),
                QueryWorker.class.getName());
        // The locale decides how the JVM reads the paths of its jars.
        command.environment().keySet().retainAll(Set.of("LANG", "LC_ALL", "LC_CTYPE", "LD_LIBRARY_PATH"));
        this.process = command.start();
        this.heapBytes = heapBytes;
        LOG.info("started the query worker as process {}", process.pid());
    }

    boolean isAlive() {
        return !isKilled && process.isAlive();
    }

    /**
     * Sends a request, and kills the process unless it responds in time.
     *
     * @throws ApiException if the query is invalid, or the process ends
     */
    QueryResult call(WorkerRequest request, long timeoutMs) {
        CompletableFuture<Boolean> inTime =
                new CompletableFuture<Boolean>().completeOnTimeout(false, timeoutMs, TimeUnit.MILLISECONDS);
        var unused = inTime.thenAccept(isInTime -> {
            if (!isInTime) {
                kill();
            }
        });
        try {
            request.write(new DataOutputStream(process.getOutputStream()));
            WorkerResponse response = WorkerResponse.read(new DataInputStream(process.getInputStream()));
            if (!response.error().isEmpty()) {
                throw new ApiException(ErrorCode.INVALID_REQUEST, response.error());
            }
            return response.result();
        } catch (IOException e) {
            throw whyEnded(timeoutMs);
        } finally {
            if (!inTime.complete(true)) {
                kill();
            }
        }
    }

    private ApiException whyEnded(long timeoutMs) {
        int exitCode = process.onExit().join().exitValue();
        if (isKilled) {
            return new ApiException(
                    ErrorCode.INVALID_REQUEST,
                    "the query takes longer than " + timeoutMs + " ms (moldau.query.timeout.ms)");
        }
        if (exitCode == OUT_OF_MEMORY) {
            return new ApiException(
                    ErrorCode.INVALID_REQUEST,
                    "the query needs more than " + heapBytes + " bytes of memory (moldau.query.heap.bytes)");
        }
        LOG.warn("the query worker ended with exit code {}: {}", exitCode, LogSafe.safe(errorOutput()));
        return new ApiException(ErrorCode.UNKNOWN_SERVER_ERROR, "the query worker ended with exit code " + exitCode);
    }

    private String errorOutput() {
        try {
            return new String(process.getErrorStream().readNBytes(MAX_ERROR_BYTES), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return e.toString();
        }
    }

    /** Ends the process. Any thread. */
    void kill() {
        isKilled = true;
        process.toHandle().destroyForcibly();
    }
}
