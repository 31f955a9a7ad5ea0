package io.moldau.broker.tier.bucket;

import java.net.URI;
import java.util.Collections;
import java.util.List;

/**
 * Where a broker runs: the facts that a restart keeps, and that an operator changes to run a copy. Immutable.
 *
 * @param bucket the name under which the broker knows the bucket
 * @param address that it advertises to other brokers
 * @param store the address of the metadata store
 * @param logDirs the paths of its log directories
 */
public record Site(int broker, String bucket, String address, String store, List<String> logDirs) {

    /**
     * Whether this is a broker of the cluster that has recorded these sites. Another name shows no other bucket: it
     * may be a link or a second mount point.
     */
    public boolean continues(List<Site> recorded) {
        return recorded.isEmpty() || recorded.stream().anyMatch(each -> each.broker == broker && isRestartOf(each));
    }

    /** As with {@code moldau dev}: a copy of such a directory has its own bucket, so the ports say nothing. */
    private boolean isSelfContained() {
        if (!address.startsWith("localhost:") || !bucket.startsWith("file:///")) {
            return false;
        }
        String path = URI.create(bucket.replace(" ", "%20")).getPath();
        return logDirs.stream().map(Site::parent).allMatch(parent(path)::equals);
    }

    private static String parent(String path) {
        return path.substring(0, path.lastIndexOf('/') + 1);
    }

    /** One change is enough for a copy: a cloned machine may differ only in its address. */
    private boolean isRestartOf(Site before) {
        if (logDirs.equals(before.logDirs) && isSelfContained() && before.isSelfContained()) {
            return true;
        }
        return address.equals(before.address)
                && store.equals(before.store)
                && !Collections.disjoint(logDirs, before.logDirs);
    }
}
