/**
 * The requests between this broker and its controller, in both directions. {@link
 * io.moldau.broker.control.ControllerRequests} carries out the controller's requests in order, whether they arrive over
 * the network or from the controller in the same process. {@link io.moldau.broker.control.ControllerChannel} sends this
 * broker's requests for what only the controller may decide: it finds the controller, follows a change of controller,
 * and retries requests without a response. These run on the controller loop. {@link
 * io.moldau.broker.control.BrokerCalls} calls any other broker, on the loop that its user chooses.
 */
@NullMarked
package io.moldau.broker.control;

import org.jspecify.annotations.NullMarked;
