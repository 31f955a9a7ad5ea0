package io.moldau.s3;

import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.broker.tier.store.StoreRequest;
import io.moldau.s3.S3Connection.Refusal;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a store does with writes that it must refuse, and with those that it must accept.
 *
 * @param defect why nothing may be written to this store; null if it is fit
 * @param revives whether it ignores the expected version of an object that does not exist
 * @param bare whether it wants the ETag in If-Match without its quotes
 */
record Probe(@Nullable String defect, boolean revives, boolean bare) {
    private static final String IGNORED =
            "the store ignores conditional writes (%s), so a former leader could overwrite"
                    + " its successor's manifest; use a store that has them, and restart the broker";
    private static final String OTHER_VERSION = "0".repeat(32);

    /**
     * Writes and deletes an object that no one else uses. Throws if that shows nothing, and if the store refuses a write
     * whose condition holds: a lost answer has the same effect, so the next write probes again.
     */
    static Probe run(S3Objects objects, StoreRequest request, String key) throws IOException {
        Trial trial = new Trial(objects, request, key);
        trial.accepts(null);
        ObjectStore.Content read = objects.get(request, key);
        if (read == null) {
            throw new IOException("the store does not find " + key + " just after its write");
        }
        String defect = trial.accepts(ObjectStore.ABSENT) ? IGNORED.formatted("If-None-Match") : null;
        boolean bare = defect == null && !trial.accepts(form(read.version(), false));
        if (bare && !trial.accepts(form(read.version(), true))) {
            throw trial.refused("If-Match with the object's ETag " + read.version() + ", with and without quotes");
        }
        if (defect == null && trial.accepts(form(OTHER_VERSION, bare))) {
            defect = IGNORED.formatted("If-Match");
        } else if (defect == null && trial.takesWrongMd5()) {
            defect = "the store ignores Content-MD5; try moldau.remote.s3.checksum=crc32c";
        }
        trial.delete();
        if (defect != null) {
            return new Probe(defect, false, bare);
        }
        if (!trial.accepts(ObjectStore.ABSENT)) {
            throw trial.refused("If-None-Match for an object that does not exist");
        }
        trial.delete();
        boolean revives = trial.accepts(form(OTHER_VERSION, bare));
        if (revives) {
            trial.delete();
        }
        return new Probe(null, revives, bare);
    }

    /** An ETag as this store wants it in If-Match. */
    String condition(String version) {
        return form(version, bare);
    }

    private static String form(String version, boolean bare) {
        if (bare) {
            return version.replace("\"", "");
        }
        return version.endsWith("\"") ? version : '"' + version + '"';
    }

    private record Trial(S3Objects objects, StoreRequest request, String key) {

        boolean accepts(@Nullable String version) throws IOException {
            byte[] body = {'1'};
            boolean accepted = objects.write(request, key, body, objects.checksum(body), version) != null;
            request.progressed();
            return accepted;
        }

        boolean takesWrongMd5() throws IOException {
            Checksum sum = objects.checksum(new byte[] {'1'});
            try {
                return sum.md5() != null && objects.write(request, key, new byte[] {'2'}, sum, null) != null;
            } catch (Refusal e) {
                if (e.status != 400) {
                    throw e;
                }
                return false;
            }
        }

        void delete() throws IOException {
            objects.delete(request, List.of(key));
        }

        IOException refused(String condition) throws IOException {
            delete();
            return new IOException("the store refuses a conditional write that it must accept (" + condition
                    + "), so no manifest could be written; use a store that has conditional writes");
        }
    }
}
