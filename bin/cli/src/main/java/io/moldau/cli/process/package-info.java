/**
 * {@code moldau dev} and {@code moldau broker}: runs a broker as this process, from its first log line to its graceful
 * stop, and stops a running one. A pid file beside server.log names the process of each broker.
 */
@NullMarked
package io.moldau.cli.process;

import org.jspecify.annotations.NullMarked;
