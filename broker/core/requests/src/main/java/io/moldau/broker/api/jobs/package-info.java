/** The requests and relations that show a broker's jobs, and cancel them. */
@NullMarked
package io.moldau.broker.api.jobs;

import org.jspecify.annotations.NullMarked;
