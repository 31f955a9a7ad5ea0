package io.moldau.broker.log.directory;

import io.moldau.broker.log.disk.DirectoryLock;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.disk.OpenLogs;
import io.moldau.broker.log.disk.Table;
import io.moldau.broker.log.disk.WritableTable;
import java.io.IOException;
import java.util.List;

/**
 * The disk of the log directory in which a log is at the moment of each call, so that its segments and snapshots follow
 * a move. A file that is open stays where it was opened.
 */
final class FollowingDisk implements Disk {

    private final LogContext log;

    FollowingDisk(LogContext log) {
        this.log = log;
    }

    private Disk now() {
        return log.dir().disk();
    }

    private Disk withDirectory() throws IOException {
        log.createDirectory();
        return now();
    }

    @Override
    public String name() {
        return now().name();
    }

    @Override
    public DiskFile open(String path, Access access) throws IOException {
        return withDirectory().open(path, access);
    }

    @Override
    public Table openTable(String path) throws IOException {
        return withDirectory().openTable(path);
    }

    @Override
    public WritableTable openTable(String path, long capacityBytes) throws IOException {
        return withDirectory().openTable(path, capacityBytes);
    }

    @Override
    public List<String> list(String directory) throws IOException {
        return withDirectory().list(directory);
    }

    @Override
    public boolean exists(String path) throws IOException {
        return now().exists(path);
    }

    @Override
    public boolean isDirectory(String path) throws IOException {
        return now().isDirectory(path);
    }

    @Override
    public long size(String path) throws IOException {
        return withDirectory().size(path);
    }

    @Override
    public long lastModifiedMs(String path) throws IOException {
        return withDirectory().lastModifiedMs(path);
    }

    @Override
    public void setLastModifiedMs(String path, long timeMs) throws IOException {
        withDirectory().setLastModifiedMs(path, timeMs);
    }

    @Override
    public void createDirectory(String path) throws IOException {
        withDirectory().createDirectory(path);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        withDirectory().rename(from, to);
    }

    @Override
    public void delete(String path) throws IOException {
        withDirectory().delete(path);
    }

    @Override
    public void syncDirectory(String directory) throws IOException {
        withDirectory().syncDirectory(directory);
    }

    @Override
    public long usableBytes() throws IOException {
        return now().usableBytes();
    }

    @Override
    public long totalBytes() throws IOException {
        return now().totalBytes();
    }

    @Override
    public DirectoryLock lock(String path) throws IOException {
        return now().lock(path);
    }

    @Override
    public OpenLogs openLogs() {
        return now().openLogs();
    }

    @Override
    public String toString() {
        return name();
    }
}
