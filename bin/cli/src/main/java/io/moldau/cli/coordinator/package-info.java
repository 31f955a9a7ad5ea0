/**
 * {@code moldau coordinator}: the records in coordinators' logs, in order, and how fast the coordinators would recover.
 * One class per verb.
 */
@NullMarked
package io.moldau.cli.coordinator;

import org.jspecify.annotations.NullMarked;
