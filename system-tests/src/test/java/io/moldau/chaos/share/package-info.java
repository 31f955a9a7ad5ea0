/** Share groups with other people's clients, while members and brokers fail. */
@NullMarked
package io.moldau.chaos.share;

import org.jspecify.annotations.NullMarked;
