package io.moldau.cli.top;

import java.time.Duration;
import java.util.List;

/** A terminal that shows one page at a time and reads single keys. */
public interface Screen extends AutoCloseable {

    /** No key was pressed. */
    int NO_KEY = -2;

    /** How many lines fit on a page. */
    int height();

    /** Replaces the page. */
    void show(List<String> lines);

    /** Waits for a key; returns {@link #NO_KEY} after the timeout, and -1 when the terminal has gone. */
    int key(Duration timeout);

    /** Restores what the terminal showed before. */
    @Override
    void close();
}
