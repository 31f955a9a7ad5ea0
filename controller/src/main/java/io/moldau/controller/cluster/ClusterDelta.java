package io.moldau.controller.cluster;

import java.util.List;

/**
 * The changes from one image to the next. A delta has the version of the image that it was decided on and can be
 * applied to no other, so that no decision is applied to a state that it did not consider.
 */
public record ClusterDelta(long baseVersion, List<ClusterChange> changes) {

    public ClusterDelta {
        changes = List.copyOf(changes);
    }

    /** A delta on top of {@code base}. */
    public static ClusterDelta on(ClusterImage base, List<ClusterChange> changes) {
        return new ClusterDelta(base.version(), changes);
    }

    /**
     * The image after these changes.
     *
     * @throws IllegalStateException if the delta was not made for {@code base}
     */
    public ClusterImage apply(ClusterImage base) {
        if (base.version() != baseVersion) {
            throw new IllegalStateException("delta of version " + baseVersion + " meets image " + base.version());
        }
        ClusterImage next = base;
        for (ClusterChange change : changes) {
            next = next.with(change);
        }
        return next.atVersion(baseVersion + 1);
    }
}
