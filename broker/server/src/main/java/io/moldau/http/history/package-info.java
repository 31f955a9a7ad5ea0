/** The last hours of throughput, lag and disk use, which a broker with an HTTP port samples and keeps in memory. */
@NullMarked
package io.moldau.http.history;

import org.jspecify.annotations.NullMarked;
