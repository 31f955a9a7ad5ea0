package io.moldau.report;

import io.moldau.admin.FeatureAdmin;
import io.moldau.admin.FeatureDescription;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A cluster with the one feature {@code transaction.version}. */
public final class FakeFeatures implements FeatureAdmin {

    private static final int HIGHEST = 2;

    /** The ids of the brokers that run Kafka. */
    public final List<Integer> kafka = new ArrayList<>();

    public String name = "transaction.version";

    public int stored;

    private int inForce() {
        return kafka.isEmpty() ? stored : 0;
    }

    @Override
    public CompletableFuture<List<Offer>> offers() {
        return CompletableFuture.completedFuture(List.of(new Offer(name, 0, HIGHEST, inForce(), 7)));
    }

    @Override
    public CompletableFuture<List<FeatureDescription>> describe() {
        return CompletableFuture.completedFuture(
                List.of(new FeatureDescription(name, stored, inForce(), HIGHEST, stored > 0 ? kafka : List.of())));
    }

    @Override
    public CompletableFuture<Void> raise(String feature, int level, boolean validateOnly) {
        return change(feature, level, level >= stored && level <= HIGHEST && kafka.isEmpty(), validateOnly);
    }

    @Override
    public CompletableFuture<Void> lower(String feature, int level, boolean validateOnly) {
        return change(feature, level, level <= stored, validateOnly);
    }

    private CompletableFuture<Void> change(String feature, int level, boolean isValid, boolean validateOnly) {
        if (!feature.equals(name) || !isValid) {
            return CompletableFuture.failedFuture(new ApiException(ErrorCode.INVALID_UPDATE_VERSION, "refused"));
        }
        stored = validateOnly ? stored : level;
        return CompletableFuture.completedFuture(null);
    }
}
