/**
 * Scripts of raw requests about groups, played on Apache Kafka 4.3.1 and on Moldau. A script is a resource of this
 * package, and holds Kafka's answer beside each request.
 */
@NullMarked
package io.moldau.compat.script;

import org.jspecify.annotations.NullMarked;
