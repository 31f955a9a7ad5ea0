package io.moldau.embedded;

import java.util.Arrays;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/** Starts and closes the clusters that {@link EmbeddedMoldau} describes, and passes the nearest one to a test. */
final class MoldauExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, ParameterResolver {

    private static final ExtensionContext.Namespace CLUSTERS = ExtensionContext.Namespace.create(MoldauExtension.class);
    private static final String SPRING = "org.springframework.test.context.junit.jupiter.SpringExtension";

    /** The cluster that an annotation describes. */
    static EmbeddedCluster start(EmbeddedMoldau wanted) {
        EmbeddedCluster.Builder builder =
                EmbeddedCluster.builder().ports(wanted.ports()).security(wanted.security());
        if (wanted.brokers() != 0) {
            builder.brokers(wanted.brokers());
        }
        for (String topic : wanted.topics()) {
            builder.topic(topic, wanted.partitions());
        }
        split("users", wanted.users(), builder::user);
        split("settings", wanted.settings(), (key, value) -> builder.setting(key, value.strip()));
        return builder.start();
    }

    private static void split(String attribute, String[] pairs, BiConsumer<String, String> each) {
        for (String pair : pairs) {
            int equals = pair.indexOf('=');
            if (equals < 1) {
                throw new IllegalArgumentException("@EmbeddedMoldau: \"" + pair + "\" in " + attribute + " has no =");
            }
            each.accept(pair.substring(0, equals).strip(), pair.substring(equals + 1));
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        startIfWanted(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        startIfWanted(context);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        close(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        close(context);
    }

    /** Also for a parameter: the constructor of a class with one instance runs before {@link #beforeAll}. */
    private static boolean startIfWanted(ExtensionContext context) {
        EmbeddedMoldau wanted = AnnotationSupport.findAnnotation(context.getElement(), EmbeddedMoldau.class)
                .orElse(null);
        if (wanted == null || (context.getTestMethod().isEmpty() && isSpring(context.getRequiredTestClass()))) {
            return false;
        }
        if (context.getStore(CLUSTERS).get(context.getUniqueId()) == null) {
            context.getStore(CLUSTERS).put(context.getUniqueId(), start(wanted));
        }
        return true;
    }

    private static boolean isSpring(Class<?> test) {
        return AnnotationSupport.findRepeatableAnnotations(test, ExtendWith.class).stream()
                        .flatMap(extensions -> Arrays.stream(extensions.value()))
                        .anyMatch(extension -> extension.getName().equals(SPRING))
                || (test.getEnclosingClass() != null && isSpring(test.getEnclosingClass()));
    }

    private static void close(ExtensionContext context) {
        EmbeddedCluster cluster = context.getStore(CLUSTERS).remove(context.getUniqueId(), EmbeddedCluster.class);
        if (cluster != null) {
            cluster.close();
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == EmbeddedCluster.class
                && !(isSpring(context.getRequiredTestClass()) && SpringClusters.isAutowired(parameter, context));
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        for (ExtensionContext at = context; at != null; at = at.getParent().orElse(null)) {
            if (startIfWanted(at)) {
                return at.getStore(CLUSTERS).get(at.getUniqueId());
            }
        }
        if (isSpring(context.getRequiredTestClass())) {
            return SpringClusters.bean(context);
        }
        throw new ParameterResolutionException("an EmbeddedCluster here needs @EmbeddedMoldau on the class");
    }
}
