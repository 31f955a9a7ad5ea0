package io.moldau.broker.coordinator;

/** The producer of a transaction. */
public record TransactionalProducer(long id, short epoch) {}
