package io.moldau.embedded;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs an {@link EmbeddedCluster} for a JUnit 5 test class and its nested classes, or for one test method. Constructors
 * and methods receive it as a parameter.
 *
 * <p>On a class that Spring tests, the cluster is a bean that lives as long as the application context, and {@code
 * spring.kafka.bootstrap-servers} and the properties of its security are set.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@ExtendWith(MoldauExtension.class)
public @interface EmbeddedMoldau {

    /** How many brokers, up to 32; 0 for one on each of the {@link #ports}, or else one. */
    int brokers() default 0;

    /** Fixed ports, one for each broker; none for free ones. */
    int[] ports() default {};

    /** The topics that exist from the start. */
    String[] topics() default {};

    /** How many partitions each of the {@link #topics} has. */
    int partitions() default 1;

    /** How clients connect. */
    Security security() default Security.PLAINTEXT;

    /** Users for SASL, each as {@code name=password}. */
    String[] users() default {};

    /** Lines of {@code server.properties}, each as {@code key=value}. */
    String[] settings() default {};
}
