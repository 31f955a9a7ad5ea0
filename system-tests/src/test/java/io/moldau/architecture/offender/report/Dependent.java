package io.moldau.architecture.offender.report;

/** Has dependencies that the rules forbid. */
abstract class Dependent {
    abstract io.moldau.architecture.offender.cli.Marker dependency0();
}
