package io.moldau.broker.log;

import io.moldau.broker.log.disk.Disk;
import io.moldau.sim.disk.SimDisk;

class LogOnMemoryTest extends LogContract {
    private final SimDisk disk = new SimDisk("memory");

    @Override
    Disk emptyDisk() {
        return disk;
    }

    @Override
    void releaseLock() {
        disk.processDied();
    }
}
