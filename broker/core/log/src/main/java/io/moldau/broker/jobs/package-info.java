/**
 * Background work that an operator can see and cancel. A job consists of tasks, and a task runs in one or more
 * attempts. The code that does the work owns its {@link io.moldau.broker.jobs.Job} and reports progress to it; {@link
 * io.moldau.broker.jobs.Jobs} lists the jobs of one broker. This package knows no other package of the broker.
 */
@NullMarked
package io.moldau.broker.jobs;

import org.jspecify.annotations.NullMarked;
