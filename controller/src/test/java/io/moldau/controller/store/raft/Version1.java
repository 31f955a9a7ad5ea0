package io.moldau.controller.store.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.moldau.config.HostPort;
import io.moldau.protocol.wire.InvalidFrameException;
import io.moldau.protocol.wire.Uuid;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Properties;
import java.util.function.Consumer;

/** Samples of the released format, and the members that they name. */
public final class Version1 {
    public static final Member A = new Member(1, new Uuid(1, 2), new HostPort("a", 9092));
    public static final Member B = new Member(2, new Uuid(3, 4), new HostPort("bü", 65535));
    public static final Members MEMBERS = new Members(5, List.of(A), List.of(B));

    private Version1() {}

    public static byte[] sample(String name) {
        try (InputStream in = Version1.class.getResourceAsStream("version1.properties")) {
            Properties samples = new Properties();
            samples.load(in);
            return HexFormat.of().parseHex(samples.getProperty(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The reader refuses the bytes with any other length; with any byte changed it fails in no other way. */
    public static void assertRefusesDamage(byte[] whole, Consumer<byte[]> reader) {
        for (int at = 0; at <= whole.length; at++) {
            byte[] resized = Arrays.copyOf(whole, at < whole.length ? at : at + 1);
            assertThatThrownBy(() -> reader.accept(resized)).isInstanceOf(InvalidFrameException.class);
        }
        for (int at = 0; at < whole.length; at++) {
            byte[] changed = whole.clone();
            changed[at] ^= (byte) 0xff;
            Throwable failure = catchThrowable(() -> reader.accept(changed));
            if (failure != null) {
                assertThat(failure).as("byte %d", at).isInstanceOf(InvalidFrameException.class);
            }
        }
    }
}
