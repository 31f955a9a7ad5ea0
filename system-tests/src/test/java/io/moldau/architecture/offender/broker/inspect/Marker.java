package io.moldau.architecture.offender.broker.inspect;

/** The target of a forbidden dependency. */
public final class Marker {}
