package io.moldau.process;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/** The state of a cluster in ZooKeeper, which each call reads again. */
public final class ZooKeeperView implements ControllerView {

    private static final int SESSION_MS = 60_000;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final String server;

    public ZooKeeperView(ZooKeeperProcess server) {
        this.server = server.connect();
    }

    @Override
    public int controller() throws Exception {
        return json("/controller").get("brokerid").asInt();
    }

    @Override
    public int controllerEpoch() throws Exception {
        return Integer.parseInt(new String(read("/controller_epoch"), US_ASCII));
    }

    /** Deletes the controller's node, so that the brokers elect a controller again. */
    public void deleteControllerNode() throws Exception {
        query(client -> {
            client.delete("/controller", -1);
            return "";
        });
    }

    /** Creates the state of a partition that its topic does not have, as an interrupted deletion leaves it. */
    public void createStrayPartition(TopicPartition existing, int stray) throws Exception {
        String partitions = "/brokers/topics/" + existing.topic() + "/partitions/";
        byte[] state = read(partitions + existing.partition() + "/state");
        query(client -> {
            client.create(partitions + stray, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            return client.create(
                    partitions + stray + "/state", state, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        });
    }

    /** The ids of the registered brokers. */
    public Set<Integer> brokers() throws Exception {
        Set<Integer> ids = new TreeSet<>();
        query(client -> client.getChildren("/brokers/ids", false)).forEach(id -> ids.add(Integer.valueOf(id)));
        return ids;
    }

    @Override
    public List<String> topics() throws Exception {
        return query(client -> client.getChildren("/brokers/topics", false));
    }

    /** The stored leader, epochs and in-sync replicas of a partition. */
    public JsonNode state(TopicPartition partition) throws Exception {
        return json("/brokers/topics/%s/partitions/%d/state".formatted(partition.topic(), partition.partition()));
    }

    /** The stored ISR of a partition. */
    public Set<Integer> inSync(TopicPartition partition) throws Exception {
        Set<Integer> ids = new TreeSet<>();
        state(partition).get("isr").forEach(id -> ids.add(id.asInt()));
        return ids;
    }

    private JsonNode json(String path) throws Exception {
        return JSON.readTree(read(path));
    }

    private byte[] read(String path) throws Exception {
        return query(client -> client.getData(path, false, null));
    }

    private interface Query<T> {
        T query(ZooKeeper client) throws Exception;
    }

    /** Uses a session of its own, so that earlier faults of ZooKeeper do not affect the query. */
    private <T> T query(Query<T> query) throws Exception {
        ZooKeeper client = new ZooKeeper(server, SESSION_MS, event -> {});
        try {
            return query.query(client);
        } finally {
            client.close();
        }
    }
}
