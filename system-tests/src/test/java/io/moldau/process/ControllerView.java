package io.moldau.process;

import java.util.List;

/** The controller of a cluster and its topics, which each call reads again; a broker's metadata may be older. */
public interface ControllerView {
    /** The id of the controller; may throw while there is none. */
    int controller() throws Exception;

    int controllerEpoch() throws Exception;

    List<String> topics() throws Exception;
}
