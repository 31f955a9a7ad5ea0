package io.moldau.report.health;

import static io.moldau.report.health.Check.some;
import static io.moldau.report.health.Severity.RISK;

import io.moldau.report.health.MachineFacts.BrokerProcess;

/** Checks the limits of the machine on which a broker runs. */
enum MachineCheck implements Check {
    FILE_LIMIT {
        @Override
        void examine(BrokerProcess broker, MachineFacts machine, Findings findings) {
            long needed = Math.max(broker.openFiles(), machine.replicas() * FILES_PER_REPLICA);
            if (isClose(needed, broker.maxFiles())) {
                findings.add(
                        RISK,
                        "the broker with process id " + broker.pid() + " may open " + broker.maxFiles() + " files, has "
                                + broker.openFiles() + " open, and needs about " + FILES_PER_REPLICA + " for each of "
                                + machine.replicas() + " replicas",
                        "without a free file it accepts no connection, and its log directories go offline",
                        "ulimit -n 200000 before the broker starts, or LimitNOFILE=200000 in its systemd unit");
            }
        }
    },
    MAP_LIMIT {
        @Override
        void examine(BrokerProcess broker, MachineFacts machine, Findings findings) {
            long needed = Math.max(broker.maps(), machine.replicas() * MAPS_PER_REPLICA);
            if (isClose(needed, machine.maxMaps())) {
                findings.add(
                        RISK,
                        "vm.max_map_count=" + machine.maxMaps() + ", and the broker with process id " + broker.pid()
                                + " needs about " + needed + " mappings",
                        "the broker fails with \"Map failed\" when it opens another index",
                        "sysctl -w vm.max_map_count=1000000, and the same in /etc/sysctl.conf");
            }
        }
    },
    SWAP {
        @Override
        void examine(BrokerProcess broker, MachineFacts machine, Findings findings) {
            if (broker.swappedBytes() > TOLERATED_SWAP_BYTES) {
                findings.add(
                        RISK,
                        megabytes(broker.swappedBytes()) + " of the broker with process id " + broker.pid()
                                + " are in the swap space",
                        "its pauses become so long that it loses its session with the metadata store",
                        "sysctl -w vm.swappiness=1, and give the machine less to do or more memory");
            }
        }
    },
    HEAP {
        @Override
        void examine(BrokerProcess broker, MachineFacts machine, Findings findings) {
            long memoryBytes = Math.min(machine.memoryBytes(), broker.maxMemoryBytes());
            if (broker.maxHeapBytes() * 2 > memoryBytes) {
                findings.add(
                        RISK,
                        "the heap of the broker with process id " + broker.pid() + " may grow to "
                                + megabytes(broker.maxHeapBytes()) + " of " + megabytes(memoryBytes),
                        "records are served from the system's page cache, which gets what the heap leaves",
                        "KAFKA_HEAP_OPTS=-Xmx" + memoryBytes / 4 / MEGABYTE
                                + "m before the broker starts; few brokers need more than 6 GB");
            }
        }
    },
    TEMPORARY_DIRECTORY {
        @Override
        void examine(MachineFacts machine, Findings findings) {
            if (!machine.temporaryDirectories().isEmpty()) {
                findings.add(
                        RISK,
                        "records are stored among temporary files: " + some(machine.temporaryDirectories()),
                        "the system deletes them when it starts, or after some days",
                        "stop the broker, move the directory, and set log.dirs in server.properties");
            }
        }
    };

    /** Two segments with two indexes each. */
    private static final long FILES_PER_REPLICA = 6;

    private static final long MAPS_PER_REPLICA = 4;
    private static final long MEGABYTE = 1 << 20;
    private static final long TOLERATED_SWAP_BYTES = 16 * MEGABYTE;
    private static final int CLOSE_PERCENT = 70;

    void examine(BrokerProcess broker, MachineFacts machine, Findings findings) {}

    void examine(MachineFacts machine, Findings findings) {
        machine.brokers().forEach(broker -> examine(broker, machine, findings));
    }

    @Override
    public void examine(Facts facts, Findings findings) {
        if (facts.machine() != null) {
            examine(facts.machine(), findings);
        }
    }

    private static boolean isClose(long needed, long limit) {
        return needed * 100 > limit * CLOSE_PERCENT;
    }

    private static String megabytes(long bytes) {
        return bytes / MEGABYTE + " MB";
    }
}
