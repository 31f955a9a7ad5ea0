package io.moldau.chaos.cluster;

import io.moldau.process.Cluster;
import io.moldau.process.KafkaDumpLog;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;

/** The segment files of a partition on the disks of its replicas. */
final class ReplicaLogs {

    private ReplicaLogs() {}

    /**
     * Waits until the logs of all replicas are equal and not empty: followers may be one fetch behind when the last
     * write is acknowledged.
     *
     * @return the size of the logs in bytes
     */
    static long awaitEqual(Cluster cluster, TopicPartition partition, List<Integer> replicas) {
        long[] size = new long[1];
        ClusterView.await("equal logs of " + partition, () -> {
            Content first = read(cluster, replicas.get(0), partition);
            for (int replica : replicas) {
                if (!first.equals(read(cluster, replica, partition))) {
                    return false;
                }
            }
            size[0] = first.bytes();
            return first.bytes() > 0;
        });
        return size[0];
    }

    /**
     * Reads the partitions of one broker with kafka-dump-log, and fails if it finds an error.
     *
     * @return the number of batches
     */
    static long countBatches(Cluster cluster, int broker, Set<TopicPartition> partitions) throws IOException {
        List<Path> segments = new ArrayList<>();
        for (TopicPartition partition : partitions) {
            segments.addAll(segments(cluster, broker, partition));
        }
        return KafkaDumpLog.read(cluster.broker(broker).directory(), "batches", segments)
                .lines()
                .filter(line -> line.startsWith("baseOffset:"))
                .count();
    }

    /** The aborted transactions in a broker's index, as kafka-dump-log prints them. */
    static List<String> abortedTransactions(Cluster cluster, int broker, TopicPartition partition) throws IOException {
        return KafkaDumpLog.read(
                        cluster.broker(broker).directory(),
                        "aborted-" + partition,
                        List.copyOf(files(cluster, broker, partition, "*.txnindex")))
                .lines()
                .filter(line -> line.contains("producerId"))
                .toList();
    }

    /** Stands for the bytes of a log, which after a slow run do not fit into the heap. */
    private record Content(long bytes, String digest) {}

    private static Content read(Cluster cluster, int broker, TopicPartition partition)
            throws IOException, NoSuchAlgorithmException {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        OutputStream digesting = new DigestOutputStream(OutputStream.nullOutputStream(), digest);
        long bytes = 0;
        for (Path segment : segments(cluster, broker, partition)) {
            bytes += Files.copy(segment, digesting);
        }
        return new Content(bytes, HexFormat.of().formatHex(digest.digest()));
    }

    private static Set<Path> segments(Cluster cluster, int broker, TopicPartition partition) throws IOException {
        return files(cluster, broker, partition, "*.log");
    }

    /** The partition's files with names of this form, in the order of their offsets. */
    static Set<Path> files(Cluster cluster, int broker, TopicPartition partition, String form) throws IOException {
        Path directory = cluster.broker(broker).data().resolve(partition.toString());
        Set<Path> files = new TreeSet<>();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, form)) {
            found.forEach(files::add);
        }
        return files;
    }
}
