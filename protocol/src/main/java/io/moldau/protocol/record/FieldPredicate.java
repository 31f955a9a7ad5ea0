package io.moldau.protocol.record;

/** Tests a field of a record where it lies, without a copy or a slice. */
@FunctionalInterface
public interface FieldPredicate {
    /** Tests {@code length} bytes from index {@code from} on. Must neither change nor keep the array. */
    boolean test(byte[] bytes, int from, int length);
}
