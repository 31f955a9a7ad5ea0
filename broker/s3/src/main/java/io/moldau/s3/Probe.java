package io.moldau.s3;

import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.broker.tier.store.Request;
import io.moldau.s3.S3Connection.Refusal;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a store does with writes that it must refuse. Some accept them without a word.
 *
 * @param defect why nothing may be written to this store; null if it is fit
 * @param revives whether it ignores the expected version of an object that does not exist
 */
record Probe(@Nullable String defect, boolean revives) {
    private static final String IGNORED =
            "the store ignores conditional writes (%s), so a former leader could overwrite"
                    + " its successor's manifest; use a store that has them, and restart the broker";
    private static final String OTHER_VERSION = "\"" + "0".repeat(32) + "\"";

    /** Writes and deletes an object that no one else uses. Throws if that shows nothing. */
    static Probe run(S3Objects objects, Request request, String key) throws IOException {
        byte[] body = {'1'};
        Checksum sum = objects.checksum(body);
        objects.write(request, key, body, sum, null);
        String defect = null;
        if (objects.write(request, key, body, sum, ObjectStore.ABSENT) != null) {
            defect = IGNORED.formatted("If-None-Match");
        } else if (objects.write(request, key, body, sum, OTHER_VERSION) != null) {
            defect = IGNORED.formatted("If-Match");
        } else if (sum.md5() != null && takesWrongSum(objects, request, key, sum)) {
            defect = "the store ignores Content-MD5; try moldau.remote.s3.checksum=crc32c";
        }
        objects.delete(request, List.of(key));
        boolean revives = defect == null && objects.write(request, key, body, sum, OTHER_VERSION) != null;
        if (revives) {
            objects.delete(request, List.of(key));
        }
        return new Probe(defect, revives);
    }

    private static boolean takesWrongSum(S3Objects objects, Request request, String key, Checksum sum)
            throws IOException {
        try {
            objects.write(request, key, new byte[] {'2'}, sum, null);
            return true;
        } catch (Refusal e) {
            if (e.status != 400) {
                throw e;
            }
            return false;
        }
    }
}
