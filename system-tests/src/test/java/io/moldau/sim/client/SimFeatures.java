package io.moldau.sim.client;

import io.moldau.config.ClientConfig;
import io.moldau.config.Feature;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.UpdateFeaturesRequest;
import io.moldau.protocol.message.UpdateFeaturesRequest.FeatureUpdateKey;
import io.moldau.protocol.message.UpdateFeaturesResponse;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import io.moldau.sim.World;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.SimProcess;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/** An operator who turns a feature off or raises it to its highest level, at random moments and whatever the answer. */
public final class SimFeatures {

    private static final int MAX_PAUSE_MS = 2_000;
    private static final int TIMEOUT_MS = 3_000;
    private static final byte UPGRADE = 1;
    private static final byte DOWNGRADE = 2;

    private final SimLoop loop;
    private final RandomGenerator chance;
    private final ClusterClient client;

    private final List<Feature> features;
    private boolean raises;
    private boolean ending;
    private int changes;

    public SimFeatures(World world, SimProcess process, List<Feature> features) {
        this.features = features;
        this.loop = process.loop("features");
        this.chance = process.newChance();
        this.client = new ClusterClient(
                ClientConfig.of(Map.of("bootstrap.servers", world.bootstrap())),
                false,
                world.network().transport(process.name(), process, List.of(loop)),
                loop,
                process.clock(),
                process.newChance());
    }

    /** Begins. */
    public SimFeatures start() {
        later();
        return this;
    }

    /** Changes nothing more. */
    public void finish() {
        ending = true;
    }

    /** How many changes the cluster has confirmed. */
    public int changes() {
        return changes;
    }

    private void later() {
        Loop.Timer unused = loop.schedule(1 + chance.nextInt(MAX_PAUSE_MS), this::change);
    }

    private void change() {
        if (ending) {
            return;
        }
        Feature feature = features.get(chance.nextInt(features.size()));
        UpdateFeaturesRequest request = UpdateFeaturesRequest.builder()
                .featureUpdates(List.of(FeatureUpdateKey.builder()
                        .feature(feature.name())
                        .maxVersionLevel((short) (raises ? feature.highest() : 0))
                        .upgradeType(raises ? UPGRADE : DOWNGRADE)
                        .build()))
                .build();
        raises = !raises;
        client.sendToAny(Call.of(request, UpdateFeaturesResponse.class, TIMEOUT_MS, new RpcCallback<>() {
            @Override
            public void onResponse(UpdateFeaturesResponse response, int version) {
                changes += (int) response.results().stream()
                        .filter(result -> result.errorCode() == ErrorCode.NONE.code())
                        .count();
                later();
            }

            @Override
            public void onFailure(RpcFailure failure) {
                later();
            }
        }));
    }
}
