/** Shows the state of the cluster as relations, to SQL, to rules and to monitoring. It changes nothing. */
@NullMarked
package io.moldau.broker.inspect;

import org.jspecify.annotations.NullMarked;
