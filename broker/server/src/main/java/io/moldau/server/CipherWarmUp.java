package io.moldau.server;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.slf4j.LoggerFactory;

/**
 * Has the JVM compile AES-GCM before the first clients come. Only optimised code uses the processor's instructions for
 * it, and the JVM optimises after thousands of calls: with full TLS records, a broker that catches up after a restart
 * would handle hundreds of megabytes at a fraction of its speed. Small records reach that count in a moment.
 */
final class CipherWarmUp {
    private static final int RECORDS = 20_000;
    private static final int MAX_RECORD_BYTES = 200;
    private static final int KEY_BYTES = 32;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;

    private CipherWarmUp() {}

    /** Returns at once. */
    static void start() {
        Thread thread = new Thread(CipherWarmUp::run, "cipher-warm-up");
        thread.setDaemon(true);
        thread.start();
    }

    private static void run() {
        SecretKeySpec key = new SecretKeySpec(new byte[KEY_BYTES], "AES");
        ByteBuffer record = ByteBuffer.allocate(MAX_RECORD_BYTES + TAG_BITS / Byte.SIZE);
        try {
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            for (int i = 0; i < RECORDS; i++) {
                var nonce = new GCMParameterSpec(
                        TAG_BITS, ByteBuffer.allocate(NONCE_BYTES).putInt(i).array());
                record.clear().limit(1 + i % MAX_RECORD_BYTES);
                for (int mode : new int[] {Cipher.ENCRYPT_MODE, Cipher.DECRYPT_MODE}) {
                    // In place and with a header, as the JDK's TLS engine calls it.
                    cipher.init(mode, key, nonce);
                    cipher.updateAAD(nonce.getIV());
                    cipher.doFinal(record.duplicate(), record.clear());
                    record.flip();
                }
            }
        } catch (GeneralSecurityException e) {
            LoggerFactory.getLogger(CipherWarmUp.class).debug("cannot warm up AES-GCM", e);
        }
    }
}
