package io.moldau.sim.bucket;

import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.sim.bucket.BucketRequest.Kind;
import io.moldau.sim.runtime.SimProcess;
import io.moldau.sim.runtime.Traced;
import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One process's client of a {@link SimObjectStore}. */
final class BucketView implements ObjectStore {
    /** A transfer touches its file in so many events; an upload of more than one piece can stay unfinished. */
    private static final int PIECES = 3;

    private static final int MIN_PIECE_BYTES = 256;

    private final SimObjectStore bucket;
    private final SimProcess process;
    private final Set<Exchange<?>> open = new LinkedHashSet<>();
    private boolean closed;

    BucketView(SimObjectStore bucket, SimProcess process) {
        this.bucket = bucket;
        this.process = process;
    }

    @Override
    public String name() {
        return "sim://bucket";
    }

    @Override
    public CompletableFuture<@Nullable Content> get(String key) {
        return this.<@Nullable Content>call(Kind.GET, key, () -> {
            Content found = bucket.find(key);
            return found == null ? null : new Content(found.bytes().clone(), found.version());
        });
    }

    @Override
    public CompletableFuture<Void> put(String key, byte[] bytes) {
        return change(Kind.PUT, key, () -> bucket.put(key, bytes));
    }

    @Override
    public CompletableFuture<@Nullable String> putIf(String key, byte[] bytes, String version) {
        return this.<@Nullable String>call(Kind.PUT_IF, key, () -> bucket.putIf(key, bytes, version));
    }

    @Override
    public CompletableFuture<Void> upload(String key, DiskFile from, long position, long bytes) {
        requireBytes(bytes);
        byte[] content = new byte[Math.toIntExact(bytes)];
        Exchange<Void> exchange = new Exchange<>(Kind.UPLOAD, key);
        exchange.later(0, () -> {
            Unfinished parts = bytes > MIN_PIECE_BYTES ? bucket.begin(key) : null;
            Runnable discard = () -> {
                if (parts != null) {
                    bucket.end(parts);
                }
            };
            exchange.onRefusal = discard;
            Piece read = (at, length) -> {
                if (from.read(ByteBuffer.wrap(content, at, length), position + at) < length) {
                    throw new EOFException(from + " ends before " + (position + bytes));
                }
            };
            Effect<Void> finish = () -> {
                if (parts != null && !bucket.end(parts)) {
                    throw new IOException("the upload of " + key + " was aborted");
                }
                bucket.put(key, content);
                return null;
            };
            exchange.transfer(0, content.length, read, () -> exchange.send(finish, exchange::succeed));
        });
        return exchange.future;
    }

    @Override
    public CompletableFuture<Void> download(String key, long position, long bytes, DiskFile into, long intoPosition) {
        requireBytes(bytes);
        Exchange<Void> exchange = new Exchange<>(Kind.DOWNLOAD, key);
        Effect<byte[]> read = () -> {
            Content found = bucket.find(key);
            if (found == null) {
                throw new FileNotFoundException(key + " is missing");
            }
            if (found.bytes().length < position + bytes) {
                throw new EOFException(key + " ends before " + (position + bytes));
            }
            return Arrays.copyOfRange(found.bytes(), (int) position, (int) (position + bytes));
        };
        Consumer<byte[]> write = content -> exchange.transfer(
                0,
                (int) bytes,
                (at, length) -> into.write(ByteBuffer.wrap(content, at, length), intoPosition + at),
                () -> exchange.succeed(null));
        exchange.later(0, () -> exchange.send(read, write));
        return exchange.future;
    }

    private static void requireBytes(long bytes) {
        if (bytes < 1) {
            throw new IllegalArgumentException("a transfer of " + bytes + " bytes");
        }
    }

    @Override
    public CompletableFuture<Page> list(String prefix, boolean deep, @Nullable String from) {
        if (!prefix.isEmpty() && !prefix.endsWith("/")) {
            throw new IllegalArgumentException(prefix + " does not end with a slash");
        }
        return call(Kind.LIST, prefix, () -> bucket.page(prefix, deep, from));
    }

    @Override
    public CompletableFuture<Void> delete(List<String> keys) {
        List<String> all = List.copyOf(keys);
        return change(Kind.DELETE, all.isEmpty() ? "" : all.get(0), () -> all.forEach(bucket::remove));
    }

    @Override
    public CompletableFuture<List<Unfinished>> unfinished(String prefix) {
        return call(
                Kind.UNFINISHED,
                prefix,
                () -> bucket.unfinished().stream()
                        .filter(upload -> upload.key().startsWith(prefix))
                        .toList());
    }

    @Override
    public CompletableFuture<Void> abort(Unfinished upload) {
        return change(Kind.ABORT, upload.key(), () -> bucket.end(upload));
    }

    @Override
    public void close() {
        closed = true;
        List.copyOf(open).forEach(exchange -> exchange.fail(new IOException("the store is closed")));
    }

    private CompletableFuture<Void> change(Kind kind, String key, Runnable change) {
        return call(kind, key, () -> {
            change.run();
            return null;
        });
    }

    private <T extends @Nullable Object> CompletableFuture<T> call(Kind kind, String key, Effect<T> effect) {
        Exchange<T> exchange = new Exchange<>(kind, key);
        exchange.later(0, () -> exchange.send(effect, exchange::succeed));
        return exchange.future;
    }

    /** What a request does in the bucket. */
    private interface Effect<R extends @Nullable Object> {
        @Nullable
        R happen() throws IOException;
    }

    /** Copies a part of a transfer from or to its file. */
    private interface Piece {
        void copy(int at, int length) throws IOException;
    }

    /** One request, from its call to its answer. */
    private final class Exchange<T extends @Nullable Object> {
        private final BucketRequest request;
        private final CompletableFuture<T> future = new CompletableFuture<>();

        /** How the client cleans up after a failure that leaves the bucket within its reach. */
        private Runnable onRefusal = () -> {};

        Exchange(Kind kind, String key) {
            request = new BucketRequest(process.name(), kind, key);
            bucket.count(request);
            open.add(this);
            if (closed) {
                fail(new IOException("the store is closed"));
            }
        }

        /** Continues in the process, unless the request has ended by then. */
        void later(long delayNs, Runnable step) {
            process.inBackground(delayNs, () -> {
                if (open.contains(this)) {
                    step.run();
                }
            });
        }

        void transfer(int at, int bytes, Piece piece, Runnable then) {
            int length = Math.min(bytes - at, Math.max(MIN_PIECE_BYTES, bytes / PIECES + 1));
            try {
                piece.copy(at, length);
            } catch (IOException e) {
                onRefusal.run();
                fail(e);
                return;
            }
            if (at + length == bytes) {
                then.run();
            } else {
                later(2 * bucket.wayNs(), () -> transfer(at + length, bytes, piece, then));
            }
        }

        <R extends @Nullable Object> void send(Effect<R> effect, Consumer<R> answer) {
            inBucket(bucket.wayNs(), "", () -> arrive(effect, answer));
        }

        private void inBucket(long delayNs, String how, Runnable step) {
            bucket.server().inBackground(delayNs, Traced.of(request + how, step));
        }

        private <R extends @Nullable Object> void arrive(Effect<R> effect, Consumer<R> answer) {
            BucketFault fault = bucket.faultOf(request);
            if (fault == null) {
                later(bucket.wayNs(), outcome(effect, answer));
                return;
            }
            process.timeline().note(request + " meets " + fault);
            switch (fault) {
                case DOWN, UNFINISHED -> failAfter(SimObjectStore.DEADLINE_MS, "no answer in time");
                case FAILING -> refuse(0, "500 Internal Error");
                case THROTTLING -> refuse(SimObjectStore.THROTTLED_MS, "503 Slow Down");
                case LOST_ANSWER -> {
                    outcome(effect, answer);
                    failAfter(0, "connection reset");
                }
                case LATE_EFFECT -> {
                    inBucket(bucket.lateMs() * 1_000_000, " lands late", () -> outcome(effect, answer));
                    failAfter(0, "connection reset");
                }
                case FALSE_REFUSAL -> {
                    outcome(effect, answer);
                    later(bucket.wayNs(), () -> succeed(null));
                }
                case HELD -> bucket.hold(() -> arrive(effect, answer));
                case HELD_ANSWER -> {
                    Runnable outcome = outcome(effect, answer);
                    bucket.hold(() -> later(bucket.wayNs(), outcome));
                }
            }
        }

        /** Lets the effect happen, and returns what the process does if it gets the answer. */
        @SuppressWarnings("NullAway") // only an effect of a nullable type gives null
        private <R extends @Nullable Object> Runnable outcome(Effect<R> effect, Consumer<R> answer) {
            try {
                R result = effect.happen();
                return () -> answer.accept(result);
            } catch (IOException e) {
                return () -> fail(e);
            }
        }

        private void refuse(long ms, String reason) {
            onRefusal.run();
            failAfter(ms, reason);
        }

        private void failAfter(long ms, String reason) {
            later(ms * 1_000_000 + bucket.wayNs(), () -> fail(new IOException(request.key() + ": " + reason)));
        }

        @SuppressWarnings("NullAway") // as above
        void succeed(@Nullable T result) {
            open.remove(this);
            future.complete(result);
        }

        void fail(IOException error) {
            open.remove(this);
            future.completeExceptionally(error);
        }
    }
}
