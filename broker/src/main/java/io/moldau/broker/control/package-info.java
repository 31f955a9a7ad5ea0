/**
 * The requests between this broker and its controller, in both directions. {@link
 * io.moldau.broker.control.ControllerRequests} carries out the controller's requests in order, whether they arrive over
 * the network or from the controller in the same process. {@link io.moldau.broker.control.ControllerChannel} sends this
 * broker's requests for what only the controller may decide: it finds the controller, follows a change of controller,
 * and retries requests without a response. Everything in this package runs on the controller loop.
 */
@NullMarked
package io.moldau.broker.control;

import org.jspecify.annotations.NullMarked;
