/** Wires the optional parts to the core of a broker. */
@NullMarked
package io.moldau.broker.parts;

import org.jspecify.annotations.NullMarked;
