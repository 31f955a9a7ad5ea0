package io.moldau.compat.member;

import io.moldau.process.NativeCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The member on librdkafka. Its first use fetches and builds the library, so only tests with the tag chaos have one. */
final class Librdkafka {

    static final Path MEMBER = build();

    private Librdkafka() {}

    private static Path build() {
        List<String> output = NativeCommand.output(Map.of(), "clients/librdkafka-build.sh")
                .lines()
                .toList();
        return Path.of(output.get(output.size() - 1), "member");
    }
}
