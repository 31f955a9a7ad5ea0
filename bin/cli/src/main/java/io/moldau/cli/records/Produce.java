package io.moldau.cli.records;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.cli.common.ClusterCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.ExitHook;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.LineReader;
import io.moldau.config.KeyTable;
import io.moldau.config.Units;
import io.moldau.config.file.TextFile;
import io.moldau.report.action.Action;
import io.moldau.report.action.RecordProduction;
import io.moldau.report.records.Header;
import io.moldau.report.records.RecordWriter;
import io.moldau.report.records.RecordWriter.Outgoing;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code moldau produce}: each line of standard input becomes a record. */
@Command(
        description = {
            "Writes each line of standard input to a topic, and says at the end how many records were stored.",
            "To a person who types the lines it prints where each record is: topic-partition@offset."
        })
public final class Produce extends ClusterCommand {

    private static final int MAX_LINE_BYTES = 100 << 20;

    /** How long a user at a terminal may have to wait for the error that a topic does not exist and is not created. */
    private static final String MAX_BLOCK_MS = "10000";

    @Parameters(paramLabel = "<topic>", description = "Topic to write to")
    private String topic = "";

    @Option(
            names = {"-k", "--key-separator"},
            paramLabel = "<text>",
            description = "Separates key and value in a line")
    private @Nullable String keySeparator;

    @Option(names = "--null", paramLabel = "<text>", description = "A line with this value becomes a tombstone")
    private @Nullable String nullMarker;

    @Option(
            names = {"-H", "--header"},
            paramLabel = "<name=value>",
            converter = HeaderConverter.class,
            description = "A header of every record; may be repeated, also with the same name")
    private List<Header> headers = new ArrayList<>();

    @Option(
            names = "--line-headers",
            description = "Each line begins with headers of its record, name:value,name:value, and a tab")
    private boolean lineHeaders;

    @Option(
            names = "--raw",
            description =
                    "Keep every byte of a line but its LF: also a CR, a byte order mark, and what looks like UTF-16")
    private boolean raw;

    @Option(names = "--partition", paramLabel = "<n>", description = "Write to this partition, whatever the key")
    private @Nullable Integer partition;

    @Option(names = "--acks", paramLabel = "<0|1|all>", description = "Acknowledgements to wait for (default: all)")
    private @Nullable String acks;

    @Option(
            names = {"-z", "--compression"},
            paramLabel = "<codec>",
            description = "none, gzip, snappy, lz4 or zstd (default: none)")
    private @Nullable String compression;

    @Option(
            names = {"-X", "--property"},
            paramLabel = "<property=value>",
            description = "Sets another producer property; may be repeated")
    private Map<String, String> properties = new LinkedHashMap<>();

    @Option(
            names = {"-v", "--verbose"},
            description = "Print partition and offset of each record")
    private boolean verbose;

    @Option(
            names = {"-q", "--quiet"},
            description = "Print failures only")
    private boolean quiet;

    @Option(
            names = "--value",
            paramLabel = "<text>",
            description = "Write one record with this value, and read no input")
    private @Nullable String onlyValue;

    @Option(names = "--tombstone", description = "Write one record without a value, and read no input")
    private boolean onlyTombstone;

    @Option(names = "--key", paramLabel = "<text>", description = "The key of that one record")
    private @Nullable String onlyKey;

    /** Parses {@link Header}s. */
    static final class HeaderConverter implements ITypeConverter<Header> {
        @Override
        public Header convert(String text) {
            int end = text.indexOf('=');
            if (end < 0) {
                throw new TypeConversionException("'" + text + "' is not <name=value>");
            }
            return new Header(text.substring(0, end), text.substring(end + 1).getBytes(StandardCharsets.UTF_8));
        }
    }

    private final RecordWriter.Factory writers;

    /** A command that writes the lines of {@code console} to a topic. */
    public Produce(Console console, AdminFactory admins, RecordWriter.Factory writers) {
        super(console, admins);
        this.writers = writers;
    }

    @Override
    @SuppressWarnings("try") // used only for its close
    public Integer call() throws IOException {
        if (onlyValue != null || onlyTombstone || onlyKey != null) {
            writeOne();
            return 0;
        }
        checkConnection();
        ProduceResults outcomes = new ProduceResults(console, detail());
        Failure badLine = null;
        // Lines that were read before a signal must still be written.
        try (RecordWriter writer = writers.apply(producerProperties());
                ExitHook hook = new ExitHook("flush", writer::flush)) {
            try {
                send(writer, outcomes);
            } catch (Failure e) {
                badLine = e;
            }
            writer.flush();
            outcomes.awaitAll();
        }
        if (badLine != null) {
            long stored = outcomes.expected() - outcomes.failed();
            throw new Failure(
                    "standard input, " + badLine.getMessage() + "\n"
                            + (stored == 0
                                    ? "Nothing is stored"
                                    : (stored == 1 ? "1 record" : stored + " records") + " of the lines before it "
                                            + (stored == 1 ? "is" : "are") + " stored; nothing from this line on"),
                    badLine);
        }
        if (outcomes.failed() > 0) {
            throw new Failure(outcomes.failed() + " of " + outcomes.expected() + " records were not stored");
        }
        return 0;
    }

    private void send(RecordWriter writer, ProduceResults outcomes) throws IOException {
        LineReader lines = new LineReader(console.in(), MAX_LINE_BYTES, raw);
        boolean hasParts = lineHeaders || (keySeparator != null && !keySeparator.isEmpty());
        boolean checksEncoding = !raw;
        for (byte[] line = lines.next(); line != null; line = lines.next()) {
            // Without parts, an empty line is an empty value, as for Kafka's tool.
            if (line.length == 0 && hasParts) {
                continue;
            }
            if (checksEncoding && !isAscii(line) && TextFile.utf8(line) == null) {
                checksEncoding = false;
                console.warn("standard input, line " + lines.number() + " is not in UTF-8; such lines keep their bytes."
                        + " Convert Latin-1 with iconv -f latin1 -t utf8, or pass --raw if the bytes are meant");
            }
            outcomes.expect(writer.send(outgoing(line, lines.number())), lines.number());
        }
    }

    private static boolean isAscii(byte[] line) {
        for (byte each : line) {
            if (each < 0) {
                return false;
            }
        }
        return true;
    }

    private void writeOne() {
        if ((onlyValue != null) == onlyTombstone) {
            throw new Failure("one record needs either --value or --tombstone; lines get keys with --key-separator");
        }
        if (keySeparator != null || nullMarker != null || lineHeaders) {
            throw new Failure("--key-separator, --null and --line-headers are for lines, and this reads none");
        }
        Action production = new RecordProduction(
                RecordProduction.record(topic, partition, onlyKey, onlyValue, headers),
                () -> writers.apply(producerProperties()));
        try (Admin admin = connect(producerProperties())) {
            String summary = production.run(admin).summary();
            if (!quiet) {
                console.out().println(summary);
            }
        }
    }

    private ProduceResults.Detail detail() {
        if (quiet) {
            return ProduceResults.Detail.NOTHING;
        }
        return verbose || console.interactive() ? ProduceResults.Detail.EACH : ProduceResults.Detail.SUMMARY;
    }

    /** A producer would keep trying to connect until the delivery timeout of every record. */
    private void checkConnection() {
        try (Admin admin = connect(producerProperties())) {
            Futures.await(admin.topics());
        }
    }

    private Map<String, String> producerProperties() {
        Map<String, String> all = clientProperties();
        all.putIfAbsent("client.id", "moldau-produce");
        all.putIfAbsent("max.block.ms", MAX_BLOCK_MS);
        if (acks != null) {
            all.put("acks", acks);
        }
        if (compression != null) {
            all.put("compression.type", compression);
        }
        all.putAll(Units.plain(KeyTable.producer(), properties));
        return all;
    }

    private Outgoing outgoing(byte[] line, long number) {
        List<Header> all = new ArrayList<>(headers);
        byte[] rest = line;
        if (lineHeaders) {
            int end = find(line, "\t", "tab after its headers", number);
            all.addAll(headers(new String(line, 0, end, StandardCharsets.UTF_8), number));
            rest = Arrays.copyOfRange(line, end + 1, line.length);
        }
        byte[] key = null;
        byte[] value = rest;
        if (keySeparator != null) {
            int at = find(rest, keySeparator, "key separator '" + keySeparator + "'", number);
            key = Arrays.copyOf(rest, at);
            int length = keySeparator.getBytes(StandardCharsets.UTF_8).length;
            value = Arrays.copyOfRange(rest, at + length, rest.length);
        }
        boolean tombstone = nullMarker != null && Arrays.equals(value, nullMarker.getBytes(StandardCharsets.UTF_8));
        return new Outgoing(topic, partition, key, tombstone ? null : value, all);
    }

    private static List<Header> headers(String text, long number) {
        List<Header> found = new ArrayList<>();
        for (String each : text.isEmpty() ? new String[0] : text.split(",", -1)) {
            int colon = each.indexOf(':');
            if (colon < 0) {
                throw new Failure("line " + number + ": '" + each
                        + "' is no header: --line-headers expects name:value,name:value");
            }
            found.add(new Header(
                    each.substring(0, colon), each.substring(colon + 1).getBytes(StandardCharsets.UTF_8)));
        }
        return found;
    }

    private static int find(byte[] line, String text, String name, long number) {
        int at = indexOf(line, text.getBytes(StandardCharsets.UTF_8));
        if (at < 0) {
            throw new Failure("line " + number + " has no " + name);
        }
        return at;
    }

    private static int indexOf(byte[] line, byte[] separator) {
        for (int i = 0; i + separator.length <= line.length; i++) {
            if (Arrays.equals(line, i, i + separator.length, separator, 0, separator.length)) {
                return i;
            }
        }
        return -1;
    }
}
