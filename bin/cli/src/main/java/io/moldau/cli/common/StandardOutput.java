package io.moldau.cli.common;

import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A process's output, buffered and in UTF-8. Remembers why a write failed, which a {@link PrintStream} does not expose.
 */
public final class StandardOutput extends EscapingStream {

    private static final int BUFFER_BYTES = 1 << 16;

    private final Target target;

    /** Buffers the text for {@code file}, in UTF-8; the caller flushes. */
    public StandardOutput(OutputStream file) {
        this(file, false);
    }

    /** Escapes the control characters in text if {@code file} is a terminal. */
    StandardOutput(OutputStream file, boolean isTerminal) {
        this(new Target(file), isTerminal);
    }

    private StandardOutput(Target target, boolean isTerminal) {
        super(new BufferedOutputStream(target, BUFFER_BYTES), false, isTerminal);
        this.target = target;
    }

    /** Why a write failed. Empty if none did, or if a reader such as {@code head} has closed the pipe. */
    public Optional<String> writeError() {
        return Optional.ofNullable(target.failure)
                .map(failure -> String.valueOf(failure.getMessage()))
                .filter(reason -> !reason.toLowerCase(Locale.ROOT).contains("broken pipe"));
    }

    private static final class Target extends FilterOutputStream {

        private @Nullable IOException failure;

        Target(OutputStream file) {
            super(file);
        }

        @Override
        public void write(byte[] bytes, int from, int count) throws IOException {
            try {
                out.write(bytes, from, count);
            } catch (IOException e) {
                failure = failure == null ? e : failure;
                throw e;
            }
        }
    }
}
