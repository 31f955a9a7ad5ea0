/** The APIs by which an operator sees what the bucket has, and restores it. They also explain retention and check recalls. */
@NullMarked
package io.moldau.broker.api.tier;

import org.jspecify.annotations.NullMarked;
