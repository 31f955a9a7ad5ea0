/**
 * The promises to users of earlier releases: what a release offers to programs stays, and what it has stored opens.
 * The resources in {@code releases} have a directory for each release, which these tests wrote while they ran against
 * it.
 */
@NullMarked
package io.moldau.release;

import org.jspecify.annotations.NullMarked;
