/**
 * Relations as both ends of a connection know them: their columns, the views that define them, their encoding, and the
 * rows that brokers and reports share.
 */
@NullMarked
package io.moldau.protocol.relations;

import org.jspecify.annotations.NullMarked;
