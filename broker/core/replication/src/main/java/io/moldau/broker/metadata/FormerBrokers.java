package io.moldau.broker.metadata;

import io.moldau.controller.cluster.BrokerRegistration;
import java.util.List;
import java.util.stream.Stream;

/** The last registrations of the brokers that this process has seen live, and that are not live now. */
public final class FormerBrokers {

    private MetadataImage last = MetadataImage.EMPTY;
    private volatile List<BrokerRegistration> former = List.of();

    /** Follows a cache from now on. On its loop, before the first request arrives. */
    public static FormerBrokers of(MetadataCache metadata) {
        FormerBrokers brokers = new FormerBrokers();
        metadata.listen(brokers::onImage);
        return brokers;
    }

    private void onImage(MetadataImage image) {
        former = Stream.concat(former.stream(), last.brokers().values().stream())
                .filter(broker -> !image.isLive(broker.id()))
                .toList();
        last = image;
    }

    /** Any thread. */
    public List<BrokerRegistration> list() {
        return former;
    }
}
