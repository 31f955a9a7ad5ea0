/** Tiered storage against a real server of S3. */
@NullMarked
package io.moldau.chaos.bucket;

import org.jspecify.annotations.NullMarked;
