package io.moldau.broker.log.move;

import java.io.IOException;

/** A failure of the disk from which a log moves; any other {@link IOException} of a move is one of the target. */
public final class SourceException extends IOException {

    private static final long serialVersionUID = 1L;

    private final IOException failure;

    SourceException(IOException failure) {
        super(failure.getMessage(), failure);
        this.failure = failure;
    }

    /** What the disk has thrown. */
    public IOException failure() {
        return failure;
    }

    /** A call of the source's disk. */
    public interface Call<T> {
        T run() throws IOException;
    }

    /** Makes a call, and blames the source for its failure. */
    public static <T> T onSource(Call<T> call) throws SourceException {
        try {
            return call.run();
        } catch (IOException e) {
            throw new SourceException(e);
        }
    }
}
