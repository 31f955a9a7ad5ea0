package io.moldau.architecture.offender.consumer.fetch;

/** Has dependencies that the rules forbid. */
abstract class Dependent {
    abstract io.moldau.architecture.offender.consumer.Marker dependency0();
}
