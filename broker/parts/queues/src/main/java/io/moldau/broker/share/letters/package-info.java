/**
 * Writes the dead letters of share groups (KIP-1191). The source partition's leader builds them, and the target's leader
 * appends them if its topic has opted in.
 */
@NullMarked
package io.moldau.broker.share.letters;

import org.jspecify.annotations.NullMarked;
