package io.moldau.broker.parts;

import io.moldau.broker.BrokerContext;
import io.moldau.broker.BrokerPorts;
import io.moldau.broker.ControlPlane;
import io.moldau.broker.Part;
import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.tier.DescribeRemoteClusterHandler;
import io.moldau.broker.api.tier.DescribeRemoteTopicsHandler;
import io.moldau.broker.api.tier.OwnBucketHandler;
import io.moldau.broker.api.tier.RestoreTopicHandler;
import io.moldau.broker.api.tier.RestoringCluster;
import io.moldau.broker.metadata.FeatureLevels;
import io.moldau.broker.security.acl.AclFeed;
import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.broker.tier.bucket.BucketUse;
import io.moldau.broker.tier.restore.BucketDescriber;
import io.moldau.broker.tier.restore.ClusterState;
import io.moldau.broker.tier.restore.ForgottenTopics;
import io.moldau.broker.tier.restore.RemoteTopics;
import io.moldau.broker.tier.restore.TopicFiles;
import io.moldau.broker.tier.writer.WriterGuard;
import io.moldau.config.Feature;
import io.moldau.config.RemoteConfig;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.protocol.security.acl.AclFilter;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The part of a broker's graph that describes its cluster in the bucket, and restores another one from there. A broker
 * without a bucket only refuses the requests.
 */
record RestoreGraph(List<ApiHandler<?>> handlers) implements Part {
    static RestoreGraph of(
            BrokerContext broker,
            ControlPlane control,
            RelationGraph relations,
            @Nullable AclFeed acls,
            FeatureLevels features,
            @Nullable WriterGuard guard) {
        BrokerPorts ports = broker.ports();
        BooleanSupplier inForce = () -> features.inForce().level(Feature.REMOTE) > 0;
        RemoteTopics topics = guard == null ? null : new RemoteTopics(new Bucket(guard.guardedStore(), broker.loop()));
        var cluster = new RestoringCluster(
                broker.clusterId(),
                broker.configs().broker(),
                inForce,
                control.controller(),
                control.topicPolicy(),
                broker.metadata(),
                new BucketUse(ports.store(), broker.loop()));
        if (topics != null) {
            BucketDescriber.keep(
                    topics.bucket(),
                    new ClusterState(
                            topicFiles(broker),
                            () -> acls == null ? List.of() : acls.image().list(AclFilter.ALL),
                            broker.configs().ofGroups()::all,
                            () -> Feature.levelsIn(broker.configs().stored().of(ConfigEntity.defaultBroker())),
                            ports.store(),
                            relations.catalog(),
                            relations.gatherer(),
                            ports.clock()),
                    () -> RemoteConfig.of(broker.configs().broker().get().settings()),
                    () -> !broker.stopping().get()
                            && control.controller().image().isPresent()
                            && broker.image().controllerId() == broker.id()
                            && inForce.getAsBoolean(),
                    new ForgottenTopics(topics, cluster, ports.alarms()),
                    ports.alarms());
        }
        return new RestoreGraph(List.of(
                new DescribeRemoteTopicsHandler(topics),
                new DescribeRemoteClusterHandler(topics),
                new OwnBucketHandler(topics, guard),
                new RestoreTopicHandler(topics, cluster)));
    }

    static TopicFiles topicFiles(BrokerContext broker) {
        return new TopicFiles(
                broker.clusterId(), broker::image, broker.configs().topics()::of);
    }
}
