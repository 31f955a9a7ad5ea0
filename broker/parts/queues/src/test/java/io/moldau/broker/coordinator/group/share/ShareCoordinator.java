package io.moldau.broker.coordinator.group.share;

import io.moldau.broker.coordinator.group.FakeSurroundings;
import io.moldau.broker.coordinator.group.GroupFixture;
import java.util.List;

/** Makes fixtures whose coordinator serves share groups. */
final class ShareCoordinator {
    private ShareCoordinator() {}

    static GroupFixture fixture() {
        return new GroupFixture(Integer.MAX_VALUE, cluster -> {
            var ports = new ShareGroupPorts(
                    cluster::image,
                    () -> cluster.features,
                    id -> cluster.shareSettings,
                    FakeSurroundings.DISCONNECT_MS);
            return List.of((context, groups) -> new ShareGroups(context, ports, groups));
        });
    }
}
