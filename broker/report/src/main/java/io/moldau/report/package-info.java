/**
 * Reports about a cluster, each defined once: the command line prints these reports, and the HTTP
 * API returns them as the same JSON. Building a report blocks on requests through {@link io.moldau.admin.Admin}.
 */
@NullMarked
package io.moldau.report;

import org.jspecify.annotations.NullMarked;
