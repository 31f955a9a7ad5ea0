package io.moldau.broker.tier.writer;

import io.moldau.broker.tier.bucket.Site;
import io.moldau.broker.tier.bucket.WriterFile;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Whether this process is known to belong to the original cluster. A stopped original contests no token, so that takes a
 * site which the bucket has recorded, a known broker with the same metadata store, or an operator's order. On the
 * controller loop; any thread may call {@link #isKnown}.
 */
final class Standing {
    private final Supplier<@Nullable Site> site;
    private volatile boolean isKnown;

    /** The lowest {@link WriterFile#vouched} that this process has seen. */
    private long vouchedBefore = Long.MAX_VALUE;

    Standing(Supplier<@Nullable Site> site) {
        this.site = site;
    }

    boolean isKnown() {
        return isKnown;
    }

    /** Whether the broker has learnt its site, and is not known there. */
    boolean hasMoved() {
        return !isKnown && site.get() != null;
    }

    void onOrder() {
        isKnown = true;
    }

    /** Takes a file with a token of this cluster, or null if the bucket has none. */
    void onRead(@Nullable WriterFile file) {
        Site here = site.get();
        if (file == null || file.vouched() > vouchedBefore || (here != null && here.continues(file.sites()))) {
            isKnown = true;
        } else {
            vouchedBefore = file.vouched();
        }
    }

    /** Whether a renewal would record this broker's site, or vouch for a broker that waits. */
    boolean hasNewsFor(@Nullable WriterFile file) {
        return file != null && !signed(file).equals(file);
    }

    WriterFile signed(WriterFile file) {
        Site here = site.get();
        return isKnown && here != null ? file.vouchedAt(here) : file;
    }
}
