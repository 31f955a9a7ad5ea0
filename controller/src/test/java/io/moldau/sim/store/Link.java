package io.moldau.sim.store;

import io.moldau.sim.runtime.Timeline;

/**
 * A connection of one client to the ensemble. Either end may notice first that it is broken; messages in flight may
 * then be lost.
 */
final class Link {

    final Pipe toServer;
    final Pipe toClient;
    private boolean open = true;

    Link(Timeline timeline, Reachability way) {
        this.toServer = new Pipe(timeline, way.isCutToServer());
        this.toClient = new Pipe(timeline, way.isCutToClient());
    }

    /** Whether neither end has closed the connection. */
    boolean isOpen() {
        return open;
    }

    void cut(Reachability way) {
        toServer.setBlocked(way.isCutToServer());
        toClient.setBlocked(way.isCutToClient());
    }

    /** Breaks the connection: some of the requests in flight still arrive, and none of the responses. */
    void breakUp() {
        open = false;
        toServer.close();
        toClient.drop();
    }
}
