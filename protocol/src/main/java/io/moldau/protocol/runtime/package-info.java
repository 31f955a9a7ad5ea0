/**
 * The interfaces for time, threads and the reporting of defects. State machines receive a {@link
 * io.moldau.protocol.runtime.Loop}, a {@link io.moldau.protocol.runtime.Clock} and a {@link
 * io.moldau.protocol.runtime.FaultHandler} as constructor arguments, so that the same code runs on threads in
 * production and on a seeded schedule in a simulation. The production adapters live in {@code runtime.system}.
 *
 * <p>API of the client libraries: {@code Alarm}, {@code Clock}, {@code Loop}.
 * The other classes are internal and may change.
 */
@NullMarked
package io.moldau.protocol.runtime;

import org.jspecify.annotations.NullMarked;
