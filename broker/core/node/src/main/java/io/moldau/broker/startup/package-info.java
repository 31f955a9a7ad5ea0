/** What a broker checks before it serves: its identity, the other brokers, and whether store and disks belong together. */
@NullMarked
package io.moldau.broker.startup;

import org.jspecify.annotations.NullMarked;
