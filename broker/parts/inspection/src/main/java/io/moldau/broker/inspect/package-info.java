/** Shows the state of the cluster as relations to SQL and to rules. It changes nothing. */
@NullMarked
package io.moldau.broker.inspect;

import org.jspecify.annotations.NullMarked;
