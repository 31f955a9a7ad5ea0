/**
 * Moves the state of a running cluster between ZooKeeper and a quorum, in either direction by the same steps. {@link
 * io.moldau.controller.migration.MigratingStore} follows the authoritative store; one broker copies it, freezes it,
 * copies the last changes and retires it; every broker undoes or completes what a failure has interrupted.
 */
@NullMarked
package io.moldau.controller.migration;

import org.jspecify.annotations.NullMarked;
