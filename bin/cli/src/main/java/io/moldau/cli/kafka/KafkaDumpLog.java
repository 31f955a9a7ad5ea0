package io.moldau.cli.kafka;

import io.moldau.broker.log.file.FileDisk;
import io.moldau.broker.log.producer.ActiveProducer;
import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.kafka.CoordinatorDecoder.Decoded;
import io.moldau.cli.log.FileDump;
import io.moldau.protocol.record.ControlRecord;
import io.moldau.protocol.record.LogRecord;
import io.moldau.protocol.record.MessageSets;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordHeader;
import io.moldau.protocol.record.Sequences;
import io.moldau.protocol.record.TimestampType;
import io.moldau.report.Untrusted;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.PrimitiveIterator;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kafka-dump-log}. */
@Command(description = "Prints what is in the files of a partition's log, with the options of Kafka's tool.")
public final class KafkaDumpLog implements Callable<Integer> {

    private static final String STRINGS = "StringDecoder";

    /** The files of a log: the base offset and what kind it is. */
    private static final Pattern NAME = Pattern.compile("(\\d{20})\\.(log|index|timeindex|txnindex|snapshot)");

    @Option(names = "--files", required = true, split = ",", paramLabel = "<file>", description = "The files")
    private List<Path> files = List.of();

    @Option(names = "--deep-iteration", description = "Print the records of each batch, without keys and values")
    private boolean deep;

    @Option(names = "--print-data-log", description = "Print the records of each batch")
    private boolean data;

    @Option(names = "--skip-record-metadata", description = "Print only keys and values of records")
    private boolean skipMetadata;

    @Option(names = "--offsets-decoder", description = "Decode the records of __consumer_offsets")
    private boolean offsetsDecoder;

    @Option(names = "--transaction-log-decoder", description = "Decode the records of __transaction_state")
    private boolean transactionsDecoder;

    @Option(
            names = {"--key-decoder-class", "--value-decoder-class"},
            arity = "0..1",
            fallbackValue = STRINGS,
            paramLabel = "<class>",
            description = "StringDecoder, with or without its package; prints the records")
    private List<String> decoders = List.of();

    @Option(names = "--index-sanity-check", description = "Say whether a broker would accept the index, and print none")
    private boolean sanityCheck;

    @Option(names = "--verify-index-only", description = "Compare the index with its log, and print only differences")
    private boolean verifyOnly;

    @Option(names = "--max-bytes", paramLabel = "<bytes>", description = "Read only so much of each .log file")
    private int maxBytes = Integer.MAX_VALUE;

    @SuppressWarnings("UnusedVariable") // only batch headers are compared with an index
    @Option(names = "--max-message-size", paramLabel = "<bytes>", description = "Accepted: records have no limit here")
    private int maxMessageSize;

    private final Console console;

    /** A command that prints to {@code console}. */
    public KafkaDumpLog(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws IOException {
        decoders.stream()
                .filter(name -> !name.substring(name.lastIndexOf('.') + 1).equals(STRINGS))
                .findFirst()
                .ifPresent(name -> {
                    throw new Failure("the decoder " + name + " is not supported, only " + STRINGS);
                });
        data |= offsetsDecoder || transactionsDecoder || !decoders.isEmpty();
        boolean isIntact = true;
        for (Path file : files) {
            console.out().println("Dumping " + file);
            if (!Files.exists(file)) {
                throw new Failure("there is no " + file);
            }
            isIntact &= dump(file);
        }
        return isIntact ? 0 : 1;
    }

    /** Returns whether the file could be read to its end, and an index fits its log. */
    private boolean dump(Path file) throws IOException {
        String name = String.valueOf(file.getFileName());
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            console.err().println("Ignoring unknown file " + file);
            return true;
        }
        FileDisk disk = FileDisk.at(Objects.requireNonNull(file.toAbsolutePath().getParent()));
        String log = parts.group(1) + SegmentFiles.LOG;
        if (name.endsWith("index") && !name.equals(parts.group(1) + SegmentFiles.TXN_INDEX)) {
            return checkIndex(file, disk, name, log);
        }
        Lines lines = new Lines();
        SegmentFiles.offsetOf(name, SegmentFiles.LOG)
                .ifPresent(base -> console.out().println("Log starting offset: " + base));
        String damage = new FileDump(disk, name, lines).run(0, maxBytes, deep || data);
        if (damage != null) {
            if (name.equals(log)) {
                console.out()
                        .println("Found " + (Files.size(file) - lines.end) + " invalid bytes at the end of " + name);
            }
            console.err().println(name + " is damaged: " + damage);
        }
        return damage == null;
    }

    private boolean checkIndex(Path file, FileDisk disk, String name, String log) throws IOException {
        IndexVerifier check = new IndexVerifier(console.err());
        new FileDump(disk, name, check).run(0, 0, false);
        if (sanityCheck) {
            console.out()
                    .println(file
                            + (Files.size(file) == 0
                                    ? " is empty."
                                    : check.isRising() ? " passed sanity check." : " failed sanity check."));
            return check.isRising();
        }
        if (!verifyOnly) {
            new FileDump(disk, name, new Lines()).run(0, 0, false);
        }
        new FileDump(disk, log, check).run(0, Long.MAX_VALUE, false);
        if (!check.isSame()) {
            console.err().println("Mismatches in :" + file);
            return false;
        }
        return true;
    }

    /** Kafka's line for each entry. */
    private final class Lines implements FileDump.Sink {

        /** The position after the last batch. */
        private long end;

        /** Those of the records of a message of format 0 or 1 that are still to come. */
        private PrimitiveIterator.OfLong checksums = LongStream.empty().iterator();

        @Override
        public void batch(RecordBatch batch, long position, boolean valid) {
            end = position + batch.sizeInBytes();
            console.out()
                    .println((batch.isLegacy() ? "offset: " + batch.lastOffset() : header(batch)) + " position: "
                            + position + " " + type(batch) + ": " + batch.maxTimestamp() + " size: "
                            + batch.sizeInBytes() + " magic: " + batch.magic() + " compresscodec: "
                            + FileDump.codec(batch)
                            + " crc: " + batch.crc() + " isvalid: " + valid);
        }

        private static String header(RecordBatch batch) {
            return "baseOffset: " + batch.baseOffset() + " lastOffset: " + batch.lastOffset() + " count: "
                    + batch.recordCount() + " baseSequence: " + batch.baseSequence()
                    + " lastSequence: " + batch.lastSequence() + " producerId: " + batch.producerId()
                    + " producerEpoch: " + batch.producerEpoch()
                    + " partitionLeaderEpoch: " + batch.partitionLeaderEpoch() + " isTransactional: "
                    + batch.isTransactional() + " isControl: " + batch.isControl()
                    + " deleteHorizonMs: "
                    + (batch.hasDeleteHorizon() ? OptionalLong.of(batch.baseTimestamp()) : OptionalLong.empty());
        }

        private static String type(RecordBatch batch) {
            if (batch.magic() == 0) {
                return "NoTimestampType";
            }
            return batch.timestampType() == TimestampType.CREATE_TIME ? "CreateTime" : "LogAppendTime";
        }

        @Override
        public void record(RecordBatch batch, LogRecord record, @Nullable ControlRecord marker) {
            StringBuilder line = new StringBuilder(skipMetadata ? "" : "|");
            if (!skipMetadata && batch.isLegacy()) {
                if (record.offset() == batch.baseOffset() || !checksums.hasNext()) {
                    checksums = LongStream.of(MessageSets.checksums(batch, FileDump.MAX_BATCH_BYTES))
                            .iterator();
                }
                // No record with a wrong checksum gets here. The brace is in Kafka's line as well.
                line.append(" offset: " + record.offset() + " " + type(batch) + ": " + record.timestamp() + " keySize: "
                        + size(record.key()) + " valueSize: " + size(record.value()) + " isValid: true crc: "
                        + checksums.nextLong() + "}");
            } else if (!skipMetadata) {
                int sequence = batch.baseSequence() == RecordBatch.NO_SEQUENCE
                        ? RecordBatch.NO_SEQUENCE
                        : Sequences.plus(batch.baseSequence(), (int) (record.offset() - batch.baseOffset()));
                line.append(" offset: " + record.offset() + " " + type(batch) + ": " + record.timestamp() + " keySize: "
                        + size(record.key()) + " valueSize: " + size(record.value()) + " sequence: " + sequence
                        + " headerKeys: "
                        + record.headers().stream()
                                .map(RecordHeader::key)
                                .map(Untrusted::visible)
                                .collect(Collectors.joining(",", "[", "]")));
                if (marker != null) {
                    line.append(" endTxnMarker: " + marker.type() + " coordinatorEpoch: " + marker.coordinatorEpoch());
                }
            }
            if (data && marker == null) {
                Decoded decoded = offsetsDecoder
                        ? CoordinatorDecoder.group(record.offset(), record.key(), record.value())
                        : transactionsDecoder
                                ? CoordinatorDecoder.transaction(record.offset(), record.key(), record.value())
                                : new Decoded(text(record.key()), text(record.value()));
                if (decoded.key() != null) {
                    line.append((skipMetadata ? "| key: " : " key: ") + Untrusted.visible(decoded.key()));
                }
                line.append(decoded.payload() == null ? "" : " payload: " + Untrusted.visible(decoded.payload()));
            }
            console.out().println(line);
        }

        private static int size(@Nullable ByteBuffer bytes) {
            return bytes == null ? -1 : bytes.remaining();
        }

        private static @Nullable String text(@Nullable ByteBuffer bytes) {
            return bytes == null
                    ? null
                    : StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
        }

        @Override
        public void unreadable(String reason) {
            console.err().println("The records of this batch cannot be read: " + reason);
        }

        @Override
        public void offset(long offset, int position) {
            console.out().println("offset: " + offset + " position: " + position);
        }

        @Override
        public void timestamp(long timestampMs, long offset) {
            console.out().println("timestamp: " + timestampMs + " offset: " + offset);
        }

        @Override
        public void aborted(AbortedTransaction transaction) {
            console.out()
                    .println("version: 0 producerId: " + transaction.producerId() + " firstOffset: "
                            + transaction.firstOffset() + " lastOffset: " + transaction.lastOffset()
                            + " lastStableOffset: " + transaction.lastStableOffset());
        }

        @Override
        public void producer(ActiveProducer producer) {
            String line = "producerId: " + producer.producerId() + " producerEpoch: " + producer.epoch()
                    + " coordinatorEpoch: " + producer.coordinatorEpoch() + " currentTxnFirstOffset: "
                    + (producer.txnFirstOffset() < 0
                            ? OptionalLong.empty()
                            : OptionalLong.of(producer.txnFirstOffset()))
                    + " lastTimestamp: " + producer.lastTimestampMs() + " ";
            if (producer.lastOffset() >= 0) {
                line += "firstSequence: " + Sequences.minus(producer.lastSequence(), producer.offsetDelta())
                        + " lastSequence: " + producer.lastSequence() + " lastOffset: " + producer.lastOffset()
                        + " offsetDelta: " + producer.offsetDelta() + " timestamp: " + producer.lastTimestampMs();
            }
            console.out().println(line);
        }
    }
}
