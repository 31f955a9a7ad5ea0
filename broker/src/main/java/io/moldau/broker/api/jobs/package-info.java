/** The handlers of Moldau's own APIs for jobs and scans. */
@NullMarked
package io.moldau.broker.api.jobs;

import org.jspecify.annotations.NullMarked;
