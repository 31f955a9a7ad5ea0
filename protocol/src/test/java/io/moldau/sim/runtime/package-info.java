/**
 * Time and threads of a simulated world. A {@link io.moldau.sim.runtime.Timeline} is the one queue of all future
 * events; a {@link io.moldau.sim.runtime.SimProcess} is a process that can be paused or killed, and gives the code in
 * it the production ports: loops, background work, a clock. Every event runs in the thread that steps the timeline, in
 * an order that the seed decides.
 */
@NullMarked
package io.moldau.sim.runtime;

import org.jspecify.annotations.NullMarked;
