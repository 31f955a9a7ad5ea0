/** Whether the metadata store is linearizable: random clients, their history, a sequential model and the checker. */
@NullMarked
package io.moldau.chaos.store;

import org.jspecify.annotations.NullMarked;
