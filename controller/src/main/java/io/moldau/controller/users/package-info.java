/**
 * The SCRAM credentials of users in the store (KIP-84, KIP-554): a broker changes them for its clients, and the admin
 * client does before any broker runs.
 */
@NullMarked
package io.moldau.controller.users;

import org.jspecify.annotations.NullMarked;
