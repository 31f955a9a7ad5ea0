package io.moldau.broker.log.recovery;

/**
 * Something wrong with a file of a partition. The texts are clauses without a full stop, which begin in lower case.
 *
 * @param position where in the file it begins; 0 if the file as a whole is meant
 * @param problem what is wrong
 * @param consequence what a broker does about it, and what it leaves to the operator
 */
public record Damage(String file, long position, String problem, String consequence) {}
