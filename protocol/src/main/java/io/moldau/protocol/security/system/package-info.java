/** TLS and SASL on the files, the network and the threads of this machine. */
@NullMarked
package io.moldau.protocol.security.system;

import org.jspecify.annotations.NullMarked;
