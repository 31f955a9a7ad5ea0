package io.moldau.architecture.offender.cli;

/** The target of a forbidden dependency. */
public final class Marker {}
