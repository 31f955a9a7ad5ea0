package io.moldau.broker.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.checkpoint.StrayAlias;
import io.moldau.broker.log.store.StrayDirectories;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class StrayDirectoriesTest {

    private static final String FIRST = "orders-0." + "1".repeat(32) + "-stray";
    private static final String SECOND = "orders-0." + "2".repeat(32) + "-stray";

    private final SimDisk disk = new SimDisk("disk");

    @Test
    void readsAStoredAliasAndIgnoresOneOfALaterVersion() throws IOException {
        disk.createDirectory(FIRST);
        disk.put(FIRST + "/.moldau_alias", "version: 0\nalias: orders-0\n".getBytes(UTF_8));
        assertThat(StrayAlias.read(disk, FIRST)).isEqualTo("orders-0");

        disk.put(FIRST + "/.moldau_alias", "version: 1\nalias: orders-0\n".getBytes(UTF_8));
        assertThat(StrayAlias.read(disk, FIRST)).isNull();
    }

    @Test
    void anAliasNamesOneStray() throws IOException {
        disk.createDirectory(FIRST);
        disk.createDirectory(SECOND);

        StrayDirectories.giveAlias(disk, FIRST, "orders-0");
        StrayDirectories.giveAlias(disk, SECOND, "orders-0");

        assertThat(StrayAlias.read(disk, FIRST)).isNull();
        assertThat(StrayAlias.read(disk, SECOND)).isEqualTo("orders-0");
    }
}
