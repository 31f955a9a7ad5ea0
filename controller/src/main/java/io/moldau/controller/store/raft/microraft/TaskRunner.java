package io.moldau.controller.store.raft.microraft;

import io.microraft.executor.RaftNodeExecutor;
import io.microraft.impl.task.LeaderElectionTimeoutTask;
import io.moldau.controller.store.raft.StorageWriter;
import io.moldau.protocol.message.quorum.StorageChange;
import io.moldau.protocol.runtime.Lifetime;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Runs MicroRaft's tasks on the store's loop. MicroRaft expects a flush to block its thread, and a loop must not block.
 * So the next task waits until the changes of the last one are durable, and so do the messages that a task sends after
 * a flush. A leader counts its own copy of an entry in a later task than the one that appends it, and therefore only
 * after the fsync.
 */
final class TaskRunner implements RaftNodeExecutor {

    private final Loop loop;

    private final BufferedStore store;
    private final StorageWriter storage;
    private final Runnable afterTask;
    private final Lifetime lifetime = new Lifetime();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Queue<Runnable> held = new ArrayDeque<>();
    private boolean busy;

    /** @param afterTask runs after each task, when its changes are durable */
    TaskRunner(Loop loop, BufferedStore store, StorageWriter storage, Runnable afterTask) {
        this.loop = loop;

        this.store = store;
        this.storage = storage;
        this.afterTask = afterTask;
    }

    /** The number of tasks that wait. */
    int backlog() {
        return tasks.size();
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (!busy) {
            busy = true;
            loop.execute(this::runTasks);
        }
    }

    @Override
    public void submit(Runnable task) {
        execute(task);
    }

    @Override
    public void schedule(Runnable task, long delay, TimeUnit unit) {
        // ElectionTimer takes the place of that task.
        if (!(task instanceof LeaderElectionTimeoutTask)) {
            after(unit.toMillis(delay) / EngineClock.SPEED, task);
        }
    }

    /** Runs a task after a delay in real time. */
    void after(long delayMs, Runnable task) {
        loop.schedule(delayMs, lifetime.bind(() -> execute(task)));
    }

    /** Sends a message of the running task, as soon as all that the task has flushed is durable. */
    void send(Runnable transmit) {
        if (store.owesFlush()) {
            held.add(transmit);
        } else if (!lifetime.hasEnded()) {
            transmit.run();
        }
    }

    private void runTasks() {
        while (!tasks.isEmpty() && !lifetime.hasEnded()) {
            tasks.remove().run();
            List<StorageChange> changes = store.drain();
            if (lifetime.hasEnded()) {
                return;
            } else if (!changes.isEmpty()) {
                storage.write(changes, lifetime.bind(this::onDurable));
                return;
            }
            afterTask.run();
        }
        busy = false;
    }

    private void onDurable() {
        while (!held.isEmpty()) {
            held.remove().run();
        }
        afterTask.run();
        runTasks();
    }

    void close() {
        lifetime.end();
    }
}
