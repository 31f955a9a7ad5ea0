/** What a bucket holds, and the port through which a broker reaches it. This package knows no replica. */
@NullMarked
package io.moldau.broker.tier.bucket;

import org.jspecify.annotations.NullMarked;
