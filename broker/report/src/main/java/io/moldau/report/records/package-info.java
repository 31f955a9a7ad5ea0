/**
 * Reads records for people to see, on the command line and in the console: where to start, a page of them, and their
 * JSON form.
 */
@NullMarked
package io.moldau.report.records;

import org.jspecify.annotations.NullMarked;
