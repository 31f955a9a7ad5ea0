/** {@code moldau top}: what brokers, topics and groups do at the moment. */
@NullMarked
package io.moldau.cli.top;

import org.jspecify.annotations.NullMarked;
