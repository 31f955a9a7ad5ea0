import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.server.log.remote.storage.LocalTieredStorage;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;

/** Kafka's LocalTieredStorage, with {@code rsm.config.delay.ms} added to each call. */
public final class DelayedStorage implements RemoteStorageManager {
    private final RemoteStorageManager storage = new LocalTieredStorage();
    private long delayMs;

    @Override
    public void configure(Map<String, ?> settings) {
        delayMs = Long.parseLong(String.valueOf(settings.get("delay.ms")));
        storage.configure(settings);
    }

    @Override
    public Optional<RemoteLogSegmentMetadata.CustomMetadata> copyLogSegmentData(
            RemoteLogSegmentMetadata segment, LogSegmentData data) throws RemoteStorageException {
        return later().copyLogSegmentData(segment, data);
    }

    @Override
    public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int from) throws RemoteStorageException {
        return later().fetchLogSegment(segment, from);
    }

    @Override
    public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int from, int to)
            throws RemoteStorageException {
        return later().fetchLogSegment(segment, from, to);
    }

    @Override
    public InputStream fetchIndex(RemoteLogSegmentMetadata segment, IndexType type) throws RemoteStorageException {
        return later().fetchIndex(segment, type);
    }

    @Override
    public void deleteLogSegmentData(RemoteLogSegmentMetadata segment) throws RemoteStorageException {
        later().deleteLogSegmentData(segment);
    }

    @Override
    public void close() throws IOException {
        storage.close();
    }

    private RemoteStorageManager later() throws RemoteStorageException {
        try {
            Thread.sleep(delayMs);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RemoteStorageException(e);
        }
        return storage;
    }
}
