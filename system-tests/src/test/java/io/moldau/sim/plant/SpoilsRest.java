package io.moldau.sim.plant;

import io.moldau.broker.log.checkpoint.UnusedLogs;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.FetchResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Bugs of replicas that rest. */
public final class SpoilsRest {
    private SpoilsRest() {}

    /** Followers overhear the first calls of their leaders: so many responses lose theirs. */
    public static Plant losingCalls(int responses) {
        return new FrameEditor(ApiKey.FETCH) {
            private int left = responses;

            @Override
            ApiMessage editResponse(String from, String to, ApiMessage request, ApiMessage response) {
                FetchResponse fetched = (FetchResponse) response;
                return !fetched.calls().isEmpty() && left-- > 0 ? Rows.with(fetched, "calls", List.of()) : response;
            }
        };
    }

    /** A broker leaves a log on the list of unused ones after its first record, so a lost log passes for an unused one. */
    public static Plant keepingUsedLogsListed() {
        return world -> world.afterEachEvent(() -> world.brokers().stream()
                .flatMap(node -> node.disks().stream())
                .filter(disk -> disk.exists(UnusedLogs.NAME))
                .forEach(disk -> {
                    String list = new String(disk.bytes(UnusedLogs.NAME), StandardCharsets.UTF_8);
                    if (list.contains("!")) {
                        disk.put(UnusedLogs.NAME, list.replace('!', '+').getBytes(StandardCharsets.UTF_8));
                    }
                }));
    }
}
