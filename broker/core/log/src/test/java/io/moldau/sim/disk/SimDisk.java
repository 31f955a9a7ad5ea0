package io.moldau.sim.disk;

import io.moldau.broker.log.disk.DirectoryLock;
import io.moldau.broker.log.disk.DirectoryLockedException;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.disk.DiskFullException;
import io.moldau.broker.log.disk.OpenLogs;
import io.moldau.broker.log.disk.Table;
import io.moldau.broker.log.disk.WritableTable;
import io.moldau.broker.log.disk.WritesLostException;
import io.moldau.protocol.runtime.Clock;
import io.moldau.sim.runtime.ProcessDeath;
import io.moldau.sim.runtime.Timeline;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One log directory of one machine. It outlives the processes that use it. Several threads may use the names at once;
 * the caller orders the writes to one file, and the faults.
 */
public final class SimDisk implements Disk {
    private OpenLogs openLogs = OpenLogs.UNLIMITED;
    private AtomicInteger openFiles = new AtomicInteger();
    private final Map<String, Integer> openByPath = new HashMap<>();

    /** The operations that can fail. */
    public enum Operation {
        OPEN,
        READ,
        WRITE,
        FORCE,
        NAMES;

        /** Whether the operation works on a read-only disk. */
        public boolean isReading() {
            return this == OPEN || this == READ;
        }
    }

    private record Fault(Operation operation, String pathPart) {}

    private static final List<Fault> NO_FAULTS = List.of();

    private static final int NEVER = -1;
    private static final long CAPACITY_BYTES = 1L << 40;

    private final String name;
    private final Clock clock;
    private final Calls calls = new Calls();
    private LongSupplier wallMs;
    private final Directory root = new Directory();
    private final List<Fault> faults = new ArrayList<>();
    private long freeBytes = CAPACITY_BYTES;
    private final Set<String> locks = new HashSet<>();
    private long changes;
    private int changesLeft = NEVER;
    private BooleanSupplier mayDie = () -> true;
    private boolean fatal;
    private boolean failed;
    private boolean observed;
    private Consumer<String> onMiss = path -> {};

    /** Files of which a force has failed, in the life of the present process. */
    private final Set<Inode> unforced = new LinkedHashSet<>();

    private long unforcedSinceMs;

    /** @param clock for the modification times of files */
    public SimDisk(String name, Clock clock) {
        this.name = name;
        this.clock = clock;
        this.wallMs = clock::wallMs;
    }

    /** A disk on which time stands still, at one millisecond after 1970 until {@link #setTimeMs}. */
    public SimDisk(String name) {
        this(name, new Timeline().clock());
        setTimeMs(1);
    }

    /** Gives all later changes of files this modification time. */
    public void setTimeMs(long nowMs) {
        wallMs = () -> nowMs;
    }

    /**
     * Kills the process that uses the disk at one of its next changes, which is not carried out: see {@link #isFatal}.
     *
     * @param changes how many changes still succeed
     * @param allowed whether the process may die at that moment
     */
    public void dieAfter(int changes, BooleanSupplier allowed) {
        changesLeft = changes;
        mayDie = allowed;
    }

    /** Undoes {@link #dieAfter}. */
    public void cancelDeath() {
        changesLeft = NEVER;
        fatal = false;
    }

    /** Whether the process has died in a change: the caller then ends its loops as well. */
    public boolean isFatal() {
        return fatal;
    }

    /** The process that used the disk has ended; the page cache remains. */
    public void processDied() {
        locks.clear();
        failed = false;
        unforced.clear();
        cancelDeath();
    }

    /** Whether an operation of the present process has failed: it may have taken the log directory offline. */
    public boolean hasFailed() {
        return failed;
    }

    /** The kernel writes all that is in its page cache: a crash loses nothing before the next write. */
    public void flush() {
        root.force();
    }

    /** Whether a force of a file has failed in the life of the present process, at least {@code agoMs} ago. */
    public boolean hasFailedForce(int agoMs) {
        return !unforced.isEmpty() && clock.monotonicMs() - unforcedSinceMs >= agoMs;
    }

    /** Loses writes to the files of which a force has failed. */
    public void loseUnforced(RandomGenerator chance) {
        unforced.forEach(file -> file.crash(chance));
    }

    /** The machine has crashed: its process has ended, and writes that were not forced may be lost. */
    public void machineCrashed(RandomGenerator chance) {
        processDied();
        root.crash(chance);
    }

    /**
     * A crash of the machine that keeps nothing by luck, so that one run shows a missing force or sync: it undoes every
     * change that is not durable, except a random prefix of the writes to a file that has only grown.
     */
    public void crash(RandomGenerator chance) {
        root.loseAllButAppends();
        machineCrashed(chance);
    }

    /** Puts an empty disk in the place of this one. */
    public void replace() {
        root.entries().clear();
        root.sync();
        locks.clear();
        heal();
    }

    /** A copy of a file or a directory with all that is below it; the empty path copies the whole disk. */
    public Copy copy(String path) {
        Node node = path.isEmpty() ? root : findNode(path);
        if (node == null) {
            throw new IllegalArgumentException(name + " has no " + path);
        }
        return new Copy(path, node.copy());
    }

    /** Puts a copy at its path, in the place of what is there. Does nothing if the parent does not exist. */
    public void restore(Copy copy) {
        if (copy.path.isEmpty()) {
            root.entries().clear();
            root.entries().putAll(((Directory) copy.node.copy()).entries());
            root.sync();
        } else {
            changeByHand(copy.path, names -> names.put(childOf(copy.path), copy.node.copy()));
        }
    }

    /** Removes a file or a directory with all that is below it; the empty path empties the disk. */
    public void remove(String path) {
        if (path.isEmpty()) {
            restore(new Copy(path, new Directory()));
        } else {
            changeByHand(path, names -> names.remove(childOf(path)));
        }
    }

    /** No fault of the disk affects such a change, and no crash undoes it. */
    private void changeByHand(String path, Consumer<Map<String, Node>> change) {
        if ((parentOf(path).isEmpty() ? root : findNode(parentOf(path))) instanceof Directory parent) {
            change.accept(parent.entries());
            parent.sync();
        }
    }

    /** Creates or replaces a file, durably, and creates the directories that it needs. */
    public void put(String path, byte[] content) {
        Inode file = new Inode();
        file.change(new Change.Write(0, content.clone(), false), wallMs());
        file.force();
        put(path, file);
    }

    private void put(String path, Node node) {
        String parent = parentOf(path);
        if (!parent.isEmpty()) {
            put(parent, findNode(parent) instanceof Directory present ? present : new Directory());
        }
        if ((parent.isEmpty() ? root : findNode(parent)) instanceof Directory directory) {
            directory.putDurably(childOf(path), node);
        }
    }

    /** The present content of a file, whatever fault the disk has. */
    public byte[] bytes(String path) {
        if (findNode(path) instanceof Inode file) {
            return file.content().bytes();
        }
        throw new IllegalArgumentException(name + " has no file " + path);
    }

    /** A file or a directory as it was at one moment. */
    public static final class Copy {
        private final String path;
        private final Node node;

        private Copy(String path, Node node) {
            this.path = path;
            this.node = node;
        }

        public String path() {
            return path;
        }

        /** The same content for another path. */
        public Copy at(String other) {
            return new Copy(other, node);
        }
    }

    /**
     * Drops the files whose paths contain {@code pathPart} from the page cache.
     *
     * @param waits receives the path in each later read that has to wait for the disk, on the reader's thread
     */
    public void evict(String pathPart, Consumer<String> waits) {
        onMiss = waits;
        for (String path : paths()) {
            if (path.contains(pathPart) && findNode(path) instanceof Inode file) {
                file.evict();
            }
        }
    }

    void load(String path, Inode file, long position, int bytes) {
        if (!observed && file.load(position, bytes)) {
            onMiss.accept(path);
        }
    }

    /** Limits the free space to {@code bytes}. */
    public void limitSpace(long bytes) {
        freeBytes = bytes;
    }

    /** Makes an operation fail on every file whose path contains {@code pathPart}, until {@link #heal}. */
    public void fail(Operation operation, String pathPart) {
        faults.add(new Fault(operation, pathPart));
    }

    /**
     * Makes one kind of call throw {@code error}, until {@link #heal}: {@code open}, {@code table}, {@code list}, {@code
     * mkdir}, {@code rename}, {@code delete}, {@code sync}, and of an open file {@code read}, {@code write}, {@code
     * truncate}, {@code force}. A failed {@code force} or {@code sync} throws a {@link WritesLostException}.
     */
    public void fail(String call, IOException error) {
        calls.fail(call, error);
    }

    /** Makes all calls after the next {@code count} fail, until {@link #heal}. */
    public void failAfter(int count) {
        calls.failAfter(count);
    }

    /** Whether a call has failed because of {@link #failAfter}, since the last {@link #heal}. */
    public boolean isGone() {
        return calls.isGone();
    }

    /** Starts to record the calls. */
    public void recordCalls() {
        calls.record();
    }

    /** The calls since {@link #recordCalls}, for example {@code "force topic-0/00..0.log"}. */
    public List<String> calls() {
        return calls.recorded();
    }

    /** Ends all failures and frees space. */
    public void heal() {
        calls.heal();
        faults.clear();
        freeBytes = CAPACITY_BYTES;
    }

    /** Flips a random bit of a file that is not empty. */
    public void rot(String path, RandomGenerator chance) throws IOException {
        Inode inode = inode(path);
        inode.rot(chance.nextInt(inode.content().allocated()), chance.nextInt(Byte.SIZE));
    }

    /** Suspends all failures while the invariants read the files. */
    public void setObserved(boolean now) {
        observed = now;
    }

    /** Rises whenever a process writes a file or changes a name; not with a crash or a change by hand. */
    public long changes() {
        return changes;
    }

    /** The first name with this end in a directory, whatever fault the disk has. */
    public Optional<String> firstName(String directory, String suffix) {
        if (findNode(directory) instanceof Directory found) {
            for (String child : found.entries().keySet()) {
                if (child.endsWith(suffix)) {
                    return Optional.of(child);
                }
            }
        }
        return Optional.empty();
    }

    /** The paths of all files, in order. */
    public List<String> paths() {
        List<String> paths = new ArrayList<>();
        root.collect("", paths);
        return paths;
    }

    synchronized void countOpen(String path, int change) {
        openByPath.merge(path, change, (before, more) -> before + more == 0 ? null : before + more);
    }

    /** How many files were opened under a path with this part, and not closed. */
    public synchronized long openFiles(String pathPart) {
        return openByPath.keySet().stream()
                .filter(path -> path.contains(pathPart))
                .count();
    }

    /** Lets only so many logs keep their files open. */
    public void limitOpenLogs(int places) {
        limitOpenLogs(places, Integer.MAX_VALUE);
    }

    /** Counts the files that are opened from now on. */
    public void limitOpenLogs(int places, int mostFiles) {
        openFiles = new AtomicInteger();
        openLogs = new OpenLogs(places, openFiles::get, mostFiles);
    }

    @Override
    public OpenLogs openLogs() {
        return openLogs;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public synchronized DiskFile open(String path, Access access) throws IOException {
        check("open", Operation.OPEN, path);
        return new SimFile(this, path, access == Access.READ ? inode(path) : findOrCreate(path), openFiles);
    }

    @Override
    public synchronized Table openTable(String path) throws IOException {
        check("table", Operation.OPEN, path);
        Inode inode = inode(path);
        return new SimTable(this, path, inode, inode.content().size());
    }

    @Override
    public synchronized WritableTable openTable(String path, long capacityBytes) throws IOException {
        check("table", Operation.OPEN, path);
        Inode inode = findOrCreate(path);
        inode.change(new Change.Resize(Math.toIntExact(capacityBytes)), wallMs());
        return new SimTable(this, path, inode, Math.toIntExact(capacityBytes));
    }

    @Override
    public synchronized List<String> list(String directory) throws IOException {
        calls.add("list", directory);
        return List.copyOf(directory(directory).entries().keySet());
    }

    @Override
    public synchronized boolean exists(String path) {
        return path.isEmpty() || findNode(path) != null;
    }

    @Override
    public synchronized boolean isDirectory(String path) {
        return path.isEmpty() || findNode(path) instanceof Directory;
    }

    @Override
    public synchronized long size(String path) throws IOException {
        return inode(path).content().size();
    }

    @Override
    public synchronized long lastModifiedMs(String path) throws IOException {
        // The log directory keeps no time, and always counts as just modified.
        return path.isEmpty() ? wallMs() : inode(path).modifiedMs();
    }

    @Override
    public synchronized void setLastModifiedMs(String path, long timeMs) throws IOException {
        inode(path).modifyAt(timeMs);
    }

    @Override
    public synchronized void createDirectory(String path) throws IOException {
        check("mkdir", Operation.NAMES, path);
        if (!exists(path)) {
            takeSpace(path, 1);
            Directory created = new Directory();
            String child = childOf(path);
            directory(parentOf(path)).change(names -> names.put(child, created));
        }
    }

    @Override
    public synchronized void rename(String from, String to) throws IOException {
        check("rename", Operation.NAMES, from);
        Directory parent = directory(parentOf(from));
        String oldName = childOf(from);
        String newName = childOf(to);
        Node node = parent.entries().get(oldName);
        if (node == null) {
            throw new FileNotFoundException(from + " does not exist");
        }
        Directory target = directory(parentOf(to));
        if (parent != target) {
            // Each directory has a journal of its own here, so only a durable move is atomic.
            target.putDurably(newName, node);
            parent.change(names -> names.remove(oldName));
            parent.sync();
            return;
        }
        parent.change(names -> {
            names.remove(oldName);
            names.put(newName, node);
        });
    }

    @Override
    public synchronized void delete(String path) throws IOException {
        check("delete", Operation.NAMES, path);
        if (!exists(path)) {
            return;
        }
        if (findNode(path) instanceof Directory directory
                && !directory.entries().isEmpty()) {
            throw new IOException(path + " is not empty");
        }
        String child = childOf(path);
        directory(parentOf(path)).change(names -> names.remove(child));
    }

    @Override
    public synchronized void syncDirectory(String path) throws IOException {
        check("sync", Operation.FORCE, path);
        directory(path).syncChanges();
    }

    @Override
    public long usableBytes() {
        return freeBytes;
    }

    @Override
    public long totalBytes() {
        return CAPACITY_BYTES;
    }

    @Override
    public synchronized DirectoryLock lock(String path) throws IOException {
        if (locks.contains(path)) {
            throw new DirectoryLockedException(name + " is in use by another process, which holds " + path);
        }
        calls.add("open", path);
        findOrCreate(path);
        locks.add(path);
        return () -> locks.remove(path);
    }

    long wallMs() {
        return wallMs.getAsLong();
    }

    /** Called before each change; kills the process if {@link #dieAfter} asked for it. */
    void beforeChange(String path) {
        changes++;
        if (changesLeft != NEVER && changesLeft-- == 0) {
            changesLeft = NEVER;
            fatal = mayDie.getAsBoolean();
        }
        if (fatal) {
            throw new ProcessDeath(path);
        }
    }

    /** Counts a call, and throws if a fault is set for it. */
    void check(String call, Operation operation, String path) throws IOException {
        calls.add(call, path);
        check(operation, path);
    }

    /** Throws if a fault is set for this operation and file. */
    void check(Operation operation, String path) throws IOException {
        if (operation != Operation.READ && operation != Operation.OPEN) {
            beforeChange(path);
        }
        for (Fault fault : observed ? NO_FAULTS : faults) {
            if (fault.operation() == operation && path.contains(fault.pathPart())) {
                failed = true;
                if (operation == Operation.FORCE && findNode(path) instanceof Inode file) {
                    unforcedSinceMs = unforced.isEmpty() ? clock.monotonicMs() : unforcedSinceMs;
                    unforced.add(file);
                }
                String error = "Input/output error: " + operation + " " + path;
                throw operation == Operation.FORCE ? new WritesLostException(error) : new IOException(error);
            }
        }
    }

    /** Takes free space for a growing file; takes none if there is too little. */
    void takeSpace(String path, long bytes) throws IOException {
        if (bytes > freeBytes) {
            failed = true;
            throw new DiskFullException(path + ": No space left on device");
        }
        freeBytes -= Math.max(0, bytes);
    }

    private Inode findOrCreate(String path) throws IOException {
        if (findNode(path) instanceof Inode present) {
            return present;
        }
        changes++;
        Inode created = new Inode();
        String child = childOf(path);
        directory(parentOf(path)).change(names -> names.put(child, created));
        return created;
    }

    private Inode inode(String path) throws FileNotFoundException {
        if (findNode(path) instanceof Inode inode) {
            return inode;
        }
        throw new FileNotFoundException(path + " does not exist");
    }

    private Directory directory(String path) throws FileNotFoundException {
        Node node = path.isEmpty() ? root : findNode(path);
        if (node instanceof Directory directory) {
            return directory;
        }
        throw new FileNotFoundException(path + ": no such directory");
    }

    private @Nullable Node findNode(String path) {
        return root.find(path);
    }

    private static String parentOf(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('/')));
    }

    private static String childOf(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }
}
