package io.moldau.cli.recover;

import io.moldau.controller.store.StoredNode;
import java.io.IOException;
import java.util.NavigableMap;
import java.util.Optional;

/** The metadata store of a cluster whose brokers are stopped. The methods block. */
interface StoppedStore extends AutoCloseable {

    /** Where the nodes are, as a part of a sentence. */
    String source();

    /**
     * The nodes by path; none if the store is empty.
     *
     * @throws io.moldau.cli.common.Failure if a broker is registered
     */
    NavigableMap<String, StoredNode> read();

    /** What {@link #write} does, as a verb with its objects; empty if it has nothing to do. */
    Optional<String> describeWrite(NavigableMap<String, StoredNode> present, NavigableMap<String, StoredNode> wanted);

    /** Stores {@code wanted} in place of what {@link #read} has returned. No broker starts from half of it. */
    void write(NavigableMap<String, StoredNode> present, NavigableMap<String, StoredNode> wanted) throws IOException;

    @Override
    void close();
}
