/** Runs a broker in this process, on this machine's disks, sockets and clock, with its MBeans and its HTTP port. */
@NullMarked
package io.moldau.server;

import org.jspecify.annotations.NullMarked;
