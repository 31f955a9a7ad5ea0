/**
 * What the brokers of a quorum send each other and store, generated from {@code
 * src/main/schema/data/families/quorum.json}, which says what each type means. The controller's {@code store.raft}
 * checks the values.
 */
@NullMarked
package io.moldau.protocol.message.quorum;

import org.jspecify.annotations.NullMarked;
