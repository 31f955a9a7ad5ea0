package io.moldau.broker.share.letters;

import io.moldau.config.ShareSettings;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Clock;
import java.util.function.Function;

/**
 * What the writers of dead letters on all loops share. Any thread.
 *
 * @param settings those of a group, as they are now
 * @param readThreads load records into the page cache
 * @param conversionThreads decompress and copy them
 */
public record LetterPorts(
        Function<String, ShareSettings> settings,
        LetterTopics topics,
        LetterAlarm alarm,
        Clock clock,
        Background readThreads,
        Background conversionThreads) {}
