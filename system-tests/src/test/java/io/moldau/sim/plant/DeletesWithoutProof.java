package io.moldau.sim.plant;

import io.moldau.broker.log.checkpoint.StrayNote;
import io.moldau.controller.store.MemoryTree;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.TopicNode;
import io.moldau.sim.World;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A broker deletes a log on the word of the store: the plant removes some of the logs that brokers set aside. */
public final class DeletesWithoutProof implements Plant {

    private static final Pattern STRAY = Pattern.compile("(.+)-(\\d+)\\.\\w+-stray");

    private final boolean ofOtherTopic;

    private DeletesWithoutProof(boolean ofOtherTopic) {
        this.ofOtherTopic = ofOtherTopic;
    }

    /** Deletes the log of a partition that the store has under another topic id. */
    public static Plant ofAnotherTopic() {
        return new DeletesWithoutProof(true);
    }

    /** Deletes the log of a partition that the store gives to other brokers. */
    public static Plant ofOtherBrokers() {
        return new DeletesWithoutProof(false);
    }

    @Override
    public void sow(World world) {
        world.afterEachEvent(() -> world.brokers()
                .forEach(node -> node.disks().forEach(disk -> {
                    try {
                        review(world.zooKeeper().tree(), node.id(), disk);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                })));
    }

    private void review(MemoryTree tree, int broker, SimDisk disk) throws IOException {
        for (String name : disk.list("")) {
            Matcher stray = STRAY.matcher(name);
            if (name.endsWith("-stray") && stray.matches() && disk.exists(name + "/" + StrayNote.NAME)) {
                String topic = stray.group(1);
                tree.read(StorePaths.topic(topic), null)
                        .map(node -> TopicNode.decode(topic, node.data()))
                        .filter(stored -> isOf(stored, disk, name)
                                ? !ofOtherTopic && !isReplica(stored, Integer.parseInt(stray.group(2)), broker)
                                : ofOtherTopic)
                        .ifPresent(stored -> disk.remove(name));
            }
        }
    }

    private static boolean isOf(TopicNode topic, SimDisk disk, String directory) {
        String file = directory + "/partition.metadata";
        return !disk.exists(file)
                || new String(disk.bytes(file), StandardCharsets.UTF_8).contains(String.valueOf(topic.id()));
    }

    private static boolean isReplica(TopicNode topic, int partition, int broker) {
        return Objects.requireNonNull(topic.assignments().get(partition))
                .replicas()
                .contains(broker);
    }
}
