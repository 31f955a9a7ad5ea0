/** What operators see of tiered storage: its metrics, relations and alarms. */
@NullMarked
package io.moldau.broker.tier.watch;

import org.jspecify.annotations.NullMarked;
