package io.moldau.architecture.offender.broker.inspect.rules.datalog;

import io.moldau.architecture.offender.protocol.Marker;

/** Depends on more than the JDK. */
record Dependent(Marker protocol) {}
