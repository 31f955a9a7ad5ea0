/**
 * The adapter from {@code log.disk} to real files: the only package of the broker that uses {@code java.nio.file}, file
 * locks and mapped memory.
 */
@NullMarked
package io.moldau.broker.log.file;

import org.jspecify.annotations.NullMarked;
