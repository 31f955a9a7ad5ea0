/** Requests that read and change settings. A change goes to the store, and is answered when it is in force. */
@NullMarked
package io.moldau.broker.api.configs;

import org.jspecify.annotations.NullMarked;
