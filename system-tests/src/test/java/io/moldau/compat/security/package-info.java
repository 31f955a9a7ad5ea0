/** Real clients authenticate to brokers in processes of their own, with each security protocol and SASL mechanism. */
@NullMarked
package io.moldau.compat.security;

import org.jspecify.annotations.NullMarked;
