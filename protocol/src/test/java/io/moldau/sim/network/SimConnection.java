package io.moldau.sim.network;

import io.moldau.sim.runtime.SimProcess;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Both ends of a connection. */
final class SimConnection {

    private static int numberOf(SimNetwork network) {
        return 1 + network.timeline().chance().nextInt(60_000);
    }

    private final SimNetwork network;
    private final int number;
    private @Nullable SimEnd dialled;
    private @Nullable SimEnd accepted;

    SimConnection(SimNetwork network) {
        this.network = network;
        this.number = numberOf(network);
    }

    /** The client's port. */
    int number() {
        return number;
    }

    SimNetwork network() {
        return network;
    }

    void join(SimEnd near, SimEnd far) {
        dialled = near;
        accepted = far;
        near.connect(new Pipe(network, near, far, true));
        far.connect(new Pipe(network, far, near, false));
        network.add(this);
    }

    boolean joins(String a, String b) {
        SimEnd near = dialled;
        SimEnd far = accepted;
        return near != null && far != null && ((near.isOn(a) && far.isOn(b)) || (near.isOn(b) && far.isOn(a)));
    }

    boolean leadsTo(int port) {
        return dialled != null && dialled.peer().getPort() == port;
    }

    int openEnds() {
        return (int) Arrays.stream(ends()).filter(end -> !end.isEnded()).count();
    }

    /** Ends both ends at once. */
    void fail(IOException cause) {
        if (dialled != null && accepted != null) {
            dialled.endSoon(cause);
            accepted.endSoon(cause);
        }
    }

    /** A process died. Its kernel resets the connection, unless the machine crashed with the process. */
    void onDeath(SimProcess process, boolean kernelLives) {
        for (SimEnd end : ends()) {
            if (end.loop().process() == process && kernelLives) {
                end.hangUp();
            }
        }
    }

    void repeatStalled() {
        for (SimEnd end : ends()) {
            end.repeatStalled();
        }
    }

    /** Removes the connection from the network once both ends are closed. */
    void onEnded() {
        if (dialled != null && accepted != null && dialled.isEnded() && accepted.isEnded()) {
            network.remove(this);
        }
    }

    private SimEnd[] ends() {
        return dialled == null || accepted == null ? new SimEnd[0] : new SimEnd[] {dialled, accepted};
    }
}
