package io.moldau.architecture.offender.broker.rules.datalog;

import io.moldau.architecture.offender.protocol.Marker;

/** Depends on more than the JDK. */
record Dependent(Marker protocol) {}
