/**
 * {@code moldau topic}: one class per verb, each of which uses {@link io.moldau.admin.Admin}. Where Kafka's own tools
 * print a line that scripts look for, these commands print the same line.
 */
@NullMarked
package io.moldau.cli.topic;

import org.jspecify.annotations.NullMarked;
