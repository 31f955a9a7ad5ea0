package io.moldau.broker.log.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchIOException;

import io.moldau.broker.log.directory.LogDirFailure;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileOpenerTest {

    @ParameterizedTest
    @ValueSource(strings = {"Too many open files", "Too many open files in system", "No file descriptors available"})
    void asksForDescriptorsAndOpensWhenOneIsFree(String errno) throws IOException {
        FileOpener opener = new FileOpener();
        AtomicInteger asked = new AtomicInteger();
        opener.onShortage(asked::incrementAndGet);

        String opened = opener.open(() -> {
            if (asked.get() < 40) {
                throw new FileSystemException("segment", null, errno);
            }
            return "file";
        });

        assertThat(opened).isEqualTo("file");
    }

    @Test
    void aLastingShortageBlamesTheLimitAndNotTheDisk() {
        IOException failure = catchIOException(() -> new FileOpener(20).open(() -> {
            throw new FileNotFoundException("index (Too many open files)");
        }));

        assertThat(new LogDirFailure("data", "appending", failure).message())
                .contains("ulimit -n")
                .doesNotContain("check the disk");
    }

    @Test
    void anotherErrorIsNotTriedAgain() {
        AtomicInteger attempts = new AtomicInteger();

        assertThatThrownBy(() -> new FileOpener().open(() -> {
                    throw new IOException("error " + attempts.incrementAndGet());
                }))
                .hasMessage("error 1");
    }
}
