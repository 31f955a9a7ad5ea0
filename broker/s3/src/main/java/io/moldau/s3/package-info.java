/** The object store behind an {@code s3://} address, with the AWS SDK. */
@NullMarked
package io.moldau.s3;

import org.jspecify.annotations.NullMarked;
