package io.moldau.broker.log.move;

import java.io.IOException;

/** The target of a move has another directory with the name of the log; its disk works. */
public final class NameTakenException extends IOException {

    private static final long serialVersionUID = 1L;

    public NameTakenException(String logDir, String directory) {
        super(logDir + " has another " + directory + ": see moldau log strays");
    }
}
