package io.moldau.controller.store.zookeeper;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.server.embedded.ExitHandler;
import org.apache.zookeeper.server.embedded.ZooKeeperServerEmbedded;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A ZooKeeper server inside this process, for a broker without {@code zookeeper.connect}: bound to the loopback
 * interface, with its data in one directory. Like any ZooKeeper it syncs every write before it answers.
 */
public final class EmbeddedZooKeeper implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedZooKeeper.class);
    /** The subdirectory with the log and the snapshots. */
    static final String DATA = "data";

    private static final long WATCH_MS = 1_000;

    private static final String HOST = "127.0.0.1";

    /** Long enough for a start on a busy machine. */
    private static final long START_TIMEOUT_MS = 120_000;

    /**
     * Held as long as the server runs: a second server on the same data would write a history that replaces the first.
     */
    private static final String LOCK = ".lock";

    /**
     * The server writes its settings to a new file with this prefix at each start, and deletes it only at a clean stop.
     */
    private static final String SETTINGS_PREFIX = "zookeeper.configuration";

    /** Exists while the server runs: a line with its address and, if it is private, one with its secret. */
    private static final String ACCESS = "access";

    private final Path directory;
    private final ZooKeeperServerEmbedded server;
    private final String connectString;
    private final FileChannel lock;
    private volatile boolean closed;

    private EmbeddedZooKeeper(Path directory, ZooKeeperServerEmbedded server, String connectString, FileChannel lock) {
        this.directory = directory;
        this.server = server;
        this.connectString = connectString;
        this.lock = lock;
    }

    /**
     * Starts a server and returns when it accepts connections.
     *
     * @param directory holds the data; created when missing
     * @param port to listen on; 0 for any that is free
     * @param isPrivate whether only the user of this process may read the directory and send requests
     * @throws IOException if the port is taken, or the directory cannot be used or has a server already
     */
    public static EmbeddedZooKeeper start(Path directory, int port, boolean isPrivate) throws IOException {
        Files.createDirectories(directory);
        if (isPrivate) {
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
            EmbeddedSecret.install();
        }
        FileChannel lock = lock(directory);
        try {
            return start(directory, port, isPrivate, lock);
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    private static FileChannel lock(Path directory) throws IOException {
        FileChannel channel =
                FileChannel.open(directory.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (channel.tryLock() != null) {
                return channel;
            }
        } catch (OverlappingFileLockException e) {
            // This process has the lock.
        } catch (IOException e) {
            channel.close();
            throw e;
        }
        channel.close();
        throw new IOException(
                "another broker runs an embedded ZooKeeper in " + directory + ": stop it, or use another directory");
    }

    private static EmbeddedZooKeeper start(Path directory, int port, boolean isPrivate, FileChannel lock)
            throws IOException {
        deleteOldSettings(directory);
        requireFree(port);
        try {
            ZooKeeperServerEmbedded server = ZooKeeperServerEmbedded.builder()
                    .baseDir(directory)
                    .configuration(settings(directory, port, isPrivate))
                    .exitHandler(ExitHandler.LOG_ONLY)
                    .build();
            server.start(START_TIMEOUT_MS);
            EmbeddedZooKeeper started = new EmbeddedZooKeeper(directory, server, server.getConnectionString(), lock);
            started.publishAccess(isPrivate);
            LOG.info(
                    "embedded ZooKeeper serves {} from {} to {}",
                    started.connectString,
                    directory,
                    isPrivate ? "this user" : "every user of this machine");
            return started;
        } catch (Exception e) {
            Throwable cause = e;
            while (cause.getCause() != null) {
                cause = cause.getCause();
            }
            throw new IOException(
                    "embedded ZooKeeper cannot start on " + HOST + ":" + port + " in " + directory + ": "
                            + cause.getMessage(),
                    e);
        }
    }

    private void publishAccess(boolean isPrivate) throws IOException {
        List<String> lines = new ArrayList<>(List.of(connectString));
        if (isPrivate) {
            String secret = UUID.randomUUID().toString();
            EmbeddedSecret.remember(address(), secret);
            lines.add(secret);
        }
        // A new file: another user may still have the file of an earlier, non-private server open.
        Files.move(
                Files.write(Files.createTempFile(directory, ACCESS, null), lines),
                directory.resolve(ACCESS),
                StandardCopyOption.ATOMIC_MOVE);
    }

    /**
     * The server that another process runs in a directory.
     *
     * @throws IOException if none runs there, or it belongs to another user
     */
    public static ZkEnsemble find(Path directory) throws IOException {
        List<String> lines = Files.readAllLines(directory.resolve(ACCESS));
        if (lines.isEmpty()) {
            throw new IOException(directory.resolve(ACCESS) + " is empty");
        }
        ZkAddress address = ZkAddress.parse(lines.get(0));
        lines.stream().skip(1).forEach(secret -> EmbeddedSecret.remember(address, secret));
        return ZkEnsemble.embedded(address);
    }

    /** The server itself would only log that its port is taken, and the caller would wait until the timeout. */
    private static void requireFree(int port) throws IOException {
        try (ServerSocket probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        } catch (BindException e) {
            throw new IOException("embedded ZooKeeper cannot listen on " + HOST + ":" + port + ": port is taken", e);
        }
    }

    private static Properties settings(Path directory, int port, boolean isPrivate) {
        Properties settings = new Properties();
        settings.setProperty("dataDir", directory.resolve(DATA).toAbsolutePath().toString());
        settings.setProperty("clientPortAddress", HOST);
        settings.setProperty("clientPort", Integer.toString(port));
        settings.setProperty("tickTime", "1000");
        settings.setProperty("minSessionTimeout", "1000");
        settings.setProperty("maxSessionTimeout", "60000");
        settings.setProperty("maxClientCnxns", "0");
        settings.setProperty("admin.enableServer", "false"); // CVE-2024-51504
        settings.setProperty("enforce.auth.enabled", Boolean.toString(isPrivate));
        settings.setProperty("enforce.auth.schemes", EmbeddedSecret.SCHEME);
        settings.setProperty("audit.enable", "false");
        // The log is preallocated in steps of this many KiB; 64 MiB, the usual step, is more than a small cluster's
        // tree.
        settings.setProperty("preAllocSize", "256");
        settings.setProperty("snapCount", "10000");
        settings.setProperty("autopurge.snapRetainCount", "3");
        settings.setProperty("autopurge.purgeInterval", "1");
        return settings;
    }

    private static void deleteOldSettings(Path directory) throws IOException {
        try (DirectoryStream<Path> old = Files.newDirectoryStream(directory, SETTINGS_PREFIX + "*")) {
            for (Path file : old) {
                Files.deleteIfExists(file);
            }
        }
    }

    /** The address for clients. */
    public ZkAddress address() {
        return ZkAddress.parse(connectString);
    }

    /**
     * Runs {@code onStopped} once, on another thread, if the server stops by itself, as it does when it cannot write its
     * log. The server tells nobody, but it closes its port.
     */
    public void watch(Runnable onStopped) {
        int port = Integer.parseInt(connectString.substring(connectString.lastIndexOf(':') + 1));
        // Not the common pool, which starts a thread for each task on a small machine.
        CompletableFuture.delayedExecutor(WATCH_MS, TimeUnit.MILLISECONDS, Runnable::run)
                .execute(() -> {
                    if (closed) {
                        return;
                    } else if (!isFree(port)) {
                        watch(onStopped);
                    } else if (!closed) {
                        onStopped.run();
                    }
                });
    }

    private static boolean isFree(int port) {
        try {
            requireFree(port);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Stops the server; its data stays. */
    @Override
    public void close() {
        closed = true;
        server.close();
        EmbeddedSecret.forget(address());
        try (lock) {
            Files.deleteIfExists(directory.resolve(ACCESS));
        } catch (IOException e) {
            LOG.warn("cannot release the directory of the embedded ZooKeeper", e);
        }
    }
}
