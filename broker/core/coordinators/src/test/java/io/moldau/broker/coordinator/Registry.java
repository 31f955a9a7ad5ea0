package io.moldau.broker.coordinator;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Loop;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A minimal coordinator, which stores texts by name. */
final class Registry implements ActiveCoordinator {

    static final String TOPIC = "registry";

    /** @param text null for a tombstone */
    record Entry(String name, @Nullable String text) {}

    /** The texts by name. */
    static final class State implements CoordinatorState<Entry> {

        final Map<String, String> texts = new TreeMap<>();

        /** Texts of open transactions. */
        final PendingRecords<String, Entry> pending = new PendingRecords<>();

        @Override
        public void replay(Entry entry) {
            if (entry.text() == null) {
                texts.remove(entry.name());
            } else {
                pending.supersede(entry.name());
                texts.put(entry.name(), entry.text());
            }
        }

        @Override
        public void replayPending(long producerId, Entry entry) {
            pending.put(producerId, entry.name(), entry);
        }

        @Override
        public void endTransaction(long producerId, boolean committed) {
            if (committed) {
                pending.commit(producerId).values().forEach(this::replay);
            } else {
                pending.abort(producerId);
            }
        }
    }

    private static final class Format implements RecordFormat<Entry> {

        @Override
        public byte[] key(Entry entry) {
            return entry.name().getBytes(UTF_8);
        }

        @Override
        public byte @Nullable [] value(Entry entry) {
            return entry.text() == null ? null : entry.text().getBytes(UTF_8);
        }

        @Override
        public Entry read(ByteBuffer key, @Nullable ByteBuffer value) {
            String name = UTF_8.decode(key.duplicate()).toString();
            if (name.startsWith("unreadable")) {
                throw new IllegalArgumentException(name);
            }
            return new Entry(
                    name, value == null ? null : UTF_8.decode(value.duplicate()).toString());
        }
    }

    static final class Kind implements CoordinatorKind<Entry, State, Registry> {

        /** The number of loads that have begun. */
        int loads;

        /** The number of coordinators that have started. */
        int started;

        @Override
        public String topic() {
            return TOPIC;
        }

        @Override
        public RecordFormat<Entry> format() {
            return new Format();
        }

        @Override
        public State emptyState() {
            loads++;
            return new State();
        }

        @Override
        public Registry begin(TopicPartition partition, State state, Journal<Entry> journal, Loop loop) {
            started++;
            return new Registry(state, journal);
        }
    }

    final State state;
    final Journal<Entry> journal;
    boolean ended;

    private Registry(State state, Journal<Entry> journal) {
        this.state = state;
        this.journal = journal;
    }

    @Override
    public void end() {
        ended = true;
    }
}
