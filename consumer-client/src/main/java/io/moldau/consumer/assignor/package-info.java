/**
 * Assignors: pure functions from the members' subscriptions to an assignment. The leader of a group runs one that all
 * members support, so each must understand the subscriptions of other implementations: names, user data and the rules
 * of range and round robin are those of Kafka's Java client. The sticky assignors have the same goals as Kafka's,
 * balance first and then few moves, but another algorithm, because no member depends on how ties are broken.
 *
 * <p>Every public class here is API: later versions keep it.
 */
@NullMarked
package io.moldau.consumer.assignor;

import org.jspecify.annotations.NullMarked;
