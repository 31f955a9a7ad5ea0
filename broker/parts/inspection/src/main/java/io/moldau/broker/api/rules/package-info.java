/**
 * The handlers that change and describe rules, and that answer the samples of the controller.
 */
@NullMarked
package io.moldau.broker.api.rules;

import org.jspecify.annotations.NullMarked;
