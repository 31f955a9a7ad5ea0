/** The handlers of the APIs of share groups (KIP-932), and the sessions of their members. */
@NullMarked
package io.moldau.broker.api.share;

import org.jspecify.annotations.NullMarked;
