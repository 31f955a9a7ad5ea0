package io.moldau.compat.group;

import io.moldau.process.Limits;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Properties;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * One member of a consumer group, as a program: reads a topic, commits its position, and prints its {@link
 * MemberOutput} until it is closed or gets SIGTERM. It uses only the part of the Java API that kafka-clients 2.8 to 4.3
 * share.
 *
 * <p>Arguments: bootstrap address, topic, client settings as k=v.
 */
public final class GroupMember implements Runnable, AutoCloseable, ConsumerRebalanceListener {

    private static final Duration POLL = Duration.ofMillis(100);

    private final PrintStream out;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final CountDownLatch closed = new CountDownLatch(1);

    public GroupMember(PrintStream out, String... args) {
        this.out = out;
        Properties settings = new Properties();
        settings.put("bootstrap.servers", args[0]);
        settings.put("enable.auto.commit", "false");
        settings.put("auto.offset.reset", "earliest");
        settings.put("key.deserializer", ByteArrayDeserializer.class.getName());
        settings.put("value.deserializer", ByteArrayDeserializer.class.getName());
        for (int i = 2; i < args.length; i++) {
            String[] setting = args[i].split("=", 2);
            settings.put(setting[0], setting[1]);
        }
        consumer = new KafkaConsumer<>(settings);
        consumer.subscribe(List.of(args[1]), this);
    }

    public static void main(String[] args) {
        GroupMember member = new GroupMember(System.out, args);
        Runtime.getRuntime().addShutdownHook(new Thread(member::close));
        member.run();
    }

    @Override
    public void close() {
        consumer.wakeup();
        try {
            boolean inTime = closed.await(Limits.HANG.toSeconds(), TimeUnit.SECONDS);
            out.println(inTime ? "closed" : "closing took too long");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void run() {
        try (consumer) {
            boolean uncommitted = false;
            while (true) {
                ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
                printRead(records);
                uncommitted |= !records.isEmpty();
                uncommitted = uncommitted && !commit();
            }
        } catch (WakeupException e) {
            // closed
        } finally {
            closed.countDown();
        }
    }

    private void printRead(ConsumerRecords<byte[], byte[]> records) {
        for (TopicPartition partition : records.partitions()) {
            List<ConsumerRecord<byte[], byte[]>> read = records.records(partition);
            MemberOutput.printRead(
                    out,
                    owner(),
                    partition.partition(),
                    read.get(0).offset(),
                    read.get(read.size() - 1).offset());
        }
    }

    /**
     * Returns false if a rebalance prevented the commit: this member, or the partition's next owner, then commits
     * later.
     */
    private boolean commit() {
        try {
            consumer.commitSync();
            return true;
        } catch (CommitFailedException | RebalanceInProgressException e) {
            out.println("uncommitted: " + e.getMessage());
            return false;
        } catch (RetriableException e) {
            out.println("uncommitted: " + e);
            return false;
        }
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> added) {
        MemberOutput.printAssigned(
                out,
                owner(),
                consumer.assignment().stream()
                        .map(TopicPartition::partition)
                        .collect(Collectors.toCollection(TreeSet::new)));
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        out.println("revoked " + partitions);
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
        out.println("lost " + partitions);
    }

    private MemberOutput.Owner owner() {
        ConsumerGroupMetadata metadata = consumer.groupMetadata();
        return new MemberOutput.Owner(
                metadata.generationId(), metadata.groupInstanceId().orElse(metadata.memberId()));
    }
}
