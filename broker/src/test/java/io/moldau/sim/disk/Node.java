package io.moldau.sim.disk;

import java.util.random.RandomGenerator;

/** An entry of a directory: a file or a directory. */
sealed interface Node permits Directory, Inode {

    /** Makes the present content durable, with all that is below. */
    void force();

    /** Restores the content that a crash leaves. */
    void crash(RandomGenerator chance);

    /** An independent copy of the present content, all of it durable. */
    Node copy();
}
