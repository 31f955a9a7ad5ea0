package io.moldau.sim.disk;

import java.util.random.RandomGenerator;

/** An entry of a directory: a file or a directory. */
sealed interface Node permits Directory, Inode {

    /** Makes the present content durable, with all that is below. */
    void force();

    /** Restores the content that a crash leaves. */
    void crash(RandomGenerator chance);

    /** Forgets the changes that are not durable, except those of a file that has only grown; a crash follows. */
    void loseAllButAppends();

    /** An independent copy of the present content, all of it durable. */
    Node copy();
}
