/** The handlers of Moldau's own APIs with which operators list, adopt and discard strays. */
@NullMarked
package io.moldau.broker.api.stray;

import org.jspecify.annotations.NullMarked;
