package io.moldau.cli.common;

import io.moldau.report.Format;
import picocli.CommandLine.Option;

/** The output format option of commands. */
public final class FormatOption {

    @Option(names = "--format", paramLabel = "<text|json>", description = "Output format (default: text)")
    private Format format = Format.TEXT;

    /** The chosen format. */
    public Format format() {
        return format;
    }
}
