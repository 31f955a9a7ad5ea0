/** Loads the certificates and the SASL mechanisms of the listeners, and replaces certificates while the broker runs. */
@NullMarked
package io.moldau.broker.network.authentication;

import org.jspecify.annotations.NullMarked;
