/** Client telemetry (KIP-714): tells clients which of their metrics to push, decodes the pushes, and keeps the latest values. */
@NullMarked
package io.moldau.broker.telemetry;

import org.jspecify.annotations.NullMarked;
