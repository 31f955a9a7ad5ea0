/**
 * The admin client, also of the command line: creates, describes, changes and deletes topics, and inspects groups and
 * logs. Commands use the interface {@link io.moldau.admin.Admin}; the implementation finds controllers, coordinators
 * and leaders by itself. It speaks Kafka's protocol, so it works against Kafka clusters too.
 *
 * <p>Every public class here is API: later versions keep it.
 */
@NullMarked
package io.moldau.admin;

import org.jspecify.annotations.NullMarked;
