package io.moldau.broker.api.share;

import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Loop;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Which partitions one request may use, by the metadata and the permissions of one moment. Immutable. */
record ReadableTopics(MetadataImage image, Set<String> denied) {

    /** Decides on the topics of these partitions; on {@code loop}, where {@code then} runs now or after a plug-in. */
    static void decide(
            Request request,
            Loop loop,
            MetadataImage image,
            Supplier<Stream<TopicIdPartition>> partitions,
            Consumer<ReadableTopics> then) {
        if (!request.access().isRestricted()) {
            then.accept(new ReadableTopics(image, Set.of()));
            return;
        }
        List<String> names = partitions
                .get()
                .map(id -> image.nameOf(id.topicId()))
                .filter(name -> !name.isEmpty())
                .distinct()
                .toList();
        request.access()
                .decide(
                        loop,
                        access -> new ReadableTopics(image, access.denied(Permission.READ_TOPIC, names, name -> name)),
                        then);
    }

    /** Why the request cannot use a partition, or NONE. */
    ErrorCode refusal(TopicIdPartition id) {
        String topic = image.nameOf(id.topicId());
        if (topic.isEmpty()) {
            return ErrorCode.UNKNOWN_TOPIC_ID;
        } else if (denied.contains(topic)) {
            return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
        }
        return image.partition(topic, id.partition()) == null ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.NONE;
    }

    TopicPartition named(TopicIdPartition id) {
        return new TopicPartition(image.nameOf(id.topicId()), id.partition());
    }
}
