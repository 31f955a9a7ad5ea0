/** An operator's requests about the quorum, and the migration of the metadata. */
@NullMarked
package io.moldau.broker.api.quorum;

import org.jspecify.annotations.NullMarked;
