package io.moldau.broker.plugin;

import io.moldau.protocol.runtime.Background;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** The threads of one plug-in. A lane gets only a few of them, so that calls which hang in one leave the others free. */
@FunctionalInterface
public interface PluginLanes {

    /** The threads for the calls on behalf of one client, such as a principal. Any thread. */
    Background of(String lane);

    /** Runs a call on this thread, which is no loop, as the plug-in expects it: with its context class loader. */
    default <T extends @Nullable Object> T here(Callable<T> work) throws Exception {
        return work.call();
    }
}
