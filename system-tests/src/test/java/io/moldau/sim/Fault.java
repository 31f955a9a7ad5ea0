package io.moldau.sim;

import io.moldau.sim.disk.SimDisk.Operation;
import io.moldau.sim.store.Reachability;
import java.util.List;

/**
 * A fault that begins at one moment of a run and is repaired at a later one, by {@link #end}. A fault that is
 * impossible at its moment does nothing: a broker that is down cannot be killed. The schedule of a failed run shows
 * each fault's {@code toString}.
 */
interface Fault {

    /** Injects the fault. */
    void begin(World world);

    /** Repairs the fault, unless it ends by itself. */
    void end(World world);

    /** The nearest fault for brokers that form a quorum, and have no ZooKeeper to lose. */
    default Fault onQuorum() {
        return this;
    }

    /** A broker process is killed, and later started again. */
    record Kill(int broker) implements Fault {
        @Override
        public void begin(World world) {
            world.broker(broker).kill();
        }

        @Override
        public void end(World world) {
            world.broker(broker).ensureRunning();
        }
    }

    /** A broker shuts down in order, and is later started again. */
    record Stop(int broker) implements Fault {
        @Override
        public void begin(World world) {
            world.broker(broker).stop();
        }

        @Override
        public void end(World world) {
            world.broker(broker).restart();
        }
    }

    /**
     * A machine loses power, unless it has the only complete in-sync replica of a partition; later the machine and its
     * broker start again.
     */
    record PowerLoss(int broker) implements Fault {
        @Override
        public void begin(World world) {
            if (world.lostWrites().mayLose(broker)) {
                world.broker(broker).crash();
            }
        }

        @Override
        public void end(World world) {
            world.broker(broker).ensureRunning();
        }
    }

    /** A process dies, alone or with its machine, in the middle of a disk write. */
    record DeathWhileWriting(int broker, int disk, int changes, boolean withMachine) implements Fault {
        @Override
        public void begin(World world) {
            LostWrites lostWrites = world.lostWrites();
            world.broker(broker)
                    .dieWriting(disk, changes, withMachine, () -> !withMachine || lostWrites.mayLose(broker));
        }

        @Override
        public void end(World world) {
            world.broker(broker).disk(disk).cancelDeath();
            world.broker(broker).ensureRunning();
        }
    }

    /**
     * One kind of operation fails on a disk, until the disk is repaired and, if {@code restarted}, the broker restarts.
     */
    record DiskError(int broker, int disk, Operation operation, String pathPart, boolean restarted) implements Fault {
        @Override
        public void begin(World world) {
            world.broker(broker).disk(disk).fail(operation, pathPart);
        }

        @Override
        public void end(World world) {
            recover(world, broker, disk, restarted);
        }
    }

    /** A disk is almost full, until space is free again and, if {@code restarted}, the broker restarts. */
    record DiskFull(int broker, int disk, int bytesLeft, boolean restarted) implements Fault {
        @Override
        public void begin(World world) {
            world.broker(broker).disk(disk).limitSpace(bytesLeft);
        }

        @Override
        public void end(World world) {
            recover(world, broker, disk, restarted);
        }
    }

    /** A broker restarts while one of its disks is read-only or missing. */
    record DiskMissing(int broker, int disk, boolean readable) implements Fault {
        @Override
        public void begin(World world) {
            for (Operation operation : Operation.values()) {
                if (!readable || !operation.isReading()) {
                    world.broker(broker).disk(disk).fail(operation, "");
                }
            }
            world.broker(broker).restart();
        }

        @Override
        public void end(World world) {
            recover(world, broker, disk, true);
        }
    }

    private static void recover(World world, int broker, int disk, boolean restarted) {
        world.broker(broker).disk(disk).heal();
        if (restarted) {
            world.broker(broker).restart();
        }
    }

    /**
     * A machine crashes and restarts with an empty disk, unless it has the only complete in-sync replica of a
     * partition.
     */
    record DiskLoss(int broker, int disk) implements Fault {
        @Override
        public void begin(World world) {
            SimNode node = world.broker(broker);
            if (world.lostWrites().mayLose(broker)
                    && !world.storeMistakes().isDisplaced()
                    && (node.disk(disk) != node.disk() || world.quorum().admitsLossOf(broker))) {
                node.crash();
                node.loseDisk(disk);
            }
        }

        @Override
        public void end(World world) {
            world.broker(broker).ensureRunning();
        }
    }

    /** A process is paused. */
    record Pause(int broker) implements Fault {
        @Override
        public void begin(World world) {
            world.broker(broker).pause();
        }

        @Override
        public void end(World world) {
            world.broker(broker).resume();
        }
    }

    /** Two hosts cannot reach each other. */
    record Partition(String a, String b) implements Fault {
        @Override
        public void begin(World world) {
            world.network().partition(a, b);
        }

        @Override
        public void end(World world) {
            world.network().mend(a, b);
            world.network().mend(b, a);
        }
    }

    /** A broker's machine is cut off from the other brokers, but not from clients and the metadata store. */
    record Isolation(int broker) implements Fault {
        @Override
        public void begin(World world) {
            others(world).forEach(other -> world.network().partition(host(world), other.host()));
        }

        @Override
        public void end(World world) {
            others(world).forEach(other -> {
                world.network().mend(host(world), other.host());
                world.network().mend(other.host(), host(world));
            });
        }

        private String host(World world) {
            return world.broker(broker).host();
        }

        private List<SimNode> others(World world) {
            return world.brokers().stream().filter(node -> node.id() != broker).toList();
        }
    }

    /** The link from one host to another is cut, but not the opposite one. */
    record OneWay(String from, String to) implements Fault {
        @Override
        public void begin(World world) {
            world.network().cut(from, to);
        }

        @Override
        public void end(World world) {
            world.network().mend(from, to);
        }
    }

    /** The links between two hosts are many times slower. */
    record SlowLink(String a, String b, int times) implements Fault {
        @Override
        public void begin(World world) {
            world.network().slow(a, b, times);
        }

        @Override
        public void end(World world) {
            world.network().slow(a, b, 1);
        }
    }

    /** All connections between two hosts break. */
    record Reset(String a, String b) implements Fault {
        static Reset toNext(int broker) {
            return new Reset("b" + broker, "b" + (broker % Simulation.BROKERS + 1));
        }

        @Override
        public void begin(World world) {
            world.network().reset(a, b);
        }

        @Override
        public void end(World world) {}
    }

    /** The link between a broker's machine and the metadata store is cut, in one direction or both. */
    record StoreCut(int broker, Reachability way) implements Fault {
        @Override
        public Fault onQuorum() {
            return new Isolation(broker);
        }

        @Override
        public void begin(World world) {
            world.zooKeeper().cut(world.broker(broker).host(), way);
        }

        @Override
        public void end(World world) {
            world.zooKeeper().cut(world.broker(broker).host(), Reachability.OPEN);
        }
    }

    /** A broker's connection to the metadata store breaks, with requests and responses in flight. */
    record StoreReset(int broker) implements Fault {
        @Override
        public Fault onQuorum() {
            return Reset.toNext(broker);
        }

        @Override
        public void begin(World world) {
            world.zooKeeper().breakConnection(world.broker(broker).host());
        }

        @Override
        public void end(World world) {
            world.zooKeeper().breakConnection(world.broker(broker).host());
        }
    }

    /**
     * A broker's connection to the metadata store breaks during the read that follows a watch event, and again at the
     * end.
     */
    record LostRead(int broker) implements Fault {
        @Override
        public Fault onQuorum() {
            return Reset.toNext(broker);
        }

        @Override
        public void begin(World world) {
            world.zooKeeper().breakAtNextWatch(world.broker(broker).host());
        }

        @Override
        public void end(World world) {
            world.zooKeeper().breakAtNextWatch(world.broker(broker).host());
        }
    }

    /** The response to a broker's next metadata store transaction is lost, and at the end another one. */
    record LostAnswer(int broker) implements Fault {
        @Override
        public Fault onQuorum() {
            return Reset.toNext(broker);
        }

        @Override
        public void begin(World world) {
            world.zooKeeper().loseNextAnswer(world.broker(broker).host());
        }

        @Override
        public void end(World world) {
            world.zooKeeper().loseNextAnswer(world.broker(broker).host());
        }
    }

    /** A broker's ZooKeeper session expires. */
    record Expiry(int broker) implements Fault {
        @Override
        public Fault onQuorum() {
            return new Pause(broker);
        }

        @Override
        public void begin(World world) {
            world.zooKeeper().expire(world.broker(broker).host());
        }

        @Override
        public void end(World world) {}
    }

    /** The metadata store has no quorum. */
    record StoreOutage() implements Fault {
        @Override
        public Fault onQuorum() {
            return new QuorumOutage();
        }

        @Override
        public void begin(World world) {
            world.zooKeeper().stop();
        }

        @Override
        public void end(World world) {
            world.zooKeeper().start();
        }
    }

    /** No broker reaches another. */
    record QuorumOutage() implements Fault {
        @Override
        public void begin(World world) {
            world.brokers().forEach(node -> new Isolation(node.id()).begin(world));
        }

        @Override
        public void end(World world) {
            world.brokers().forEach(node -> new Isolation(node.id()).end(world));
        }
    }

    /** A machine's wall clock jumps, and later jumps back. */
    record ClockJump(int broker, long ms) implements Fault {
        @Override
        public void begin(World world) {
            world.broker(broker).clock().jump(ms);
        }

        @Override
        public void end(World world) {
            world.broker(broker).clock().jump(-ms);
        }
    }
}
