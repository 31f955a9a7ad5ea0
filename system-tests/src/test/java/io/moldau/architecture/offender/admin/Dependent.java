package io.moldau.architecture.offender.admin;

/** Has dependencies that the rules forbid. */
abstract class Dependent {
    abstract io.moldau.architecture.offender.broker.Marker dependency0();
}
