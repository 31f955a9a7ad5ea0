/** The APIs by which an operator sees what the bucket has, and restores it. */
@NullMarked
package io.moldau.broker.api.tier;

import org.jspecify.annotations.NullMarked;
