package io.moldau.broker.log.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.disk.DiskFullException;
import io.moldau.broker.log.disk.WritesLostException;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The C libraries have different words for the same errno. */
class DiskErrorsTest {

    @ParameterizedTest
    @ValueSource(strings = {"Input/output error", "I/O error", "Stale file handle", "Stale NFS file handle"})
    void aFailedDeviceMayHaveLostWrites(String message) {
        assertThat(DiskErrors.translate("a.log", new IOException(message))).isInstanceOf(WritesLostException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"No space left on device", "Disk quota exceeded", "Quota exceeded", "Disc quota exceeded"})
    void aFullVolumeHasLostNone(String message) {
        assertThat(DiskErrors.translate("a.log", new IOException(message))).isInstanceOf(DiskFullException.class);
    }
}
