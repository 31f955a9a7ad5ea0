/** Requests about topics, their replicas and their leaders. This broker's metadata answers reads; changes go to the controller. */
@NullMarked
package io.moldau.broker.api.topics;

import org.jspecify.annotations.NullMarked;
