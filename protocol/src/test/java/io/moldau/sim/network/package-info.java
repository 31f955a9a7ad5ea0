/**
 * The network of a simulated world: a {@link io.moldau.protocol.transport.Transport} for each process, over hosts and
 * the links between them. It carries whole frames, written and read by the production codecs. A link can be slow, or
 * cut in one or both directions; frames over a cut link arrive when the link heals, as TCP retransmits them. When a
 * process dies, its kernel resets its connections; when a machine crashes, they stay half open until the machine has
 * booted and receives a packet on them.
 */
@NullMarked
package io.moldau.sim.network;

import org.jspecify.annotations.NullMarked;
