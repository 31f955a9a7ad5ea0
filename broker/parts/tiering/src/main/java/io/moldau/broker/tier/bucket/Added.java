package io.moldau.broker.tier.bucket;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * A field that release 0.7.0 does not know. That release reads an object with such a field, and drops the field when it
 * writes the object again: so the value without it must never allow a deletion that another value forbids.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Added {
    /** As JSON, the value of an object without the field. {@link BucketJson} omits the field if it has this value. */
    String value();
}
