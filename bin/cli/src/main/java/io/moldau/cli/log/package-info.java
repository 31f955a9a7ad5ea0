/**
 * {@code moldau log}: the files of partition logs, read without a broker through the broker's own readers. One class
 * per verb.
 */
@NullMarked
package io.moldau.cli.log;

import org.jspecify.annotations.NullMarked;
