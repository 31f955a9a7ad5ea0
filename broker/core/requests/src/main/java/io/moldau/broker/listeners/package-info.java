/** Opens, changes and advertises the listeners of a running broker, as its settings change. */
@NullMarked
package io.moldau.broker.listeners;

import org.jspecify.annotations.NullMarked;
