package io.moldau.broker.log.checkpoint;

/** A small file has the wrong content, although the disk works. */
public final class MalformedFileException extends Exception {

    public MalformedFileException(String path, String reason) {
        super(path + ": " + reason);
    }
}
