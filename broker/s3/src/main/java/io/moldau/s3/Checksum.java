package io.moldau.s3;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * One of two checksums of a body, in Base64. It is computed beforehand and sent as a header, which more stores understand
 * than the SDK's trailers.
 */
record Checksum(@Nullable String crc32c, @Nullable String md5) {

    static Checksum of(InputStream body, boolean asMd5) throws IOException {
        Base64.Encoder text = Base64.getEncoder();
        if (asMd5) {
            MessageDigest digest = md5Digest();
            body.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
            return new Checksum(null, text.encodeToString(digest.digest()));
        }
        CRC32C crc = new CRC32C();
        body.transferTo(new CheckedOutputStream(OutputStream.nullOutputStream(), crc));
        byte[] sum = ByteBuffer.allocate(4).putInt((int) crc.getValue()).array();
        return new Checksum(text.encodeToString(sum), null);
    }

    /** A store repeats a CRC32C that it has verified. That it verifies MD5 sums, {@link Probe} has shown. */
    void requireConfirmed(@Nullable String answered) throws IOException {
        if (crc32c != null && !crc32c.equals(answered)) {
            throw new IOException(
                    answered == null
                            ? "the store does not confirm a CRC32C: set moldau.remote.s3.checksum=md5"
                            : "the store has received other bytes than were sent");
        }
    }

    private static MessageDigest md5Digest() throws IOException {
        try {
            return MessageDigest.getInstance("MD5");
        } catch (NoSuchAlgorithmException e) {
            throw new IOException("this JVM has no MD5: set moldau.remote.s3.checksum=crc32c", e);
        }
    }
}
