/**
 * {@code moldau group}: one class per verb, each of which uses {@link io.moldau.admin.GroupAdmin} and {@link
 * io.moldau.admin.LogAdmin}. A reset of offsets is a dry run unless the user adds an option. Lag is shown in records
 * and in time, because a number of records does not say how late they are.
 */
@NullMarked
package io.moldau.cli.group;

import org.jspecify.annotations.NullMarked;
