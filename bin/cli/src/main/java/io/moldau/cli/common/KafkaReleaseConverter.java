package io.moldau.cli.common;

import io.moldau.broker.maintenance.downgrade.KafkaRelease;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads the value of {@code --kafka-version}. */
public final class KafkaReleaseConverter implements ITypeConverter<KafkaRelease> {
    @Override
    public KafkaRelease convert(String text) {
        try {
            return KafkaRelease.parse(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }
}
