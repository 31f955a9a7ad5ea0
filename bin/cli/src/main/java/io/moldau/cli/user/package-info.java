/** {@code moldau user}: the SCRAM credentials of users, through a broker or directly in ZooKeeper. */
@NullMarked
package io.moldau.cli.user;

import org.jspecify.annotations.NullMarked;
