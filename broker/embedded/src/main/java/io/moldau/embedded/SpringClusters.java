package io.moldau.embedded;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.junit.jupiter.SpringExtension;

/**
 * Gives the application context of a test with {@link EmbeddedMoldau} its cluster. Spring finds this class in {@code
 * spring.factories}; without Spring nothing loads it.
 */
final class SpringClusters implements ContextCustomizerFactory {

    private static final String BEAN = "embeddedMoldau";

    static boolean isAutowired(ParameterContext parameter, ExtensionContext context) {
        return new SpringExtension().supportsParameter(parameter, context);
    }

    static EmbeddedCluster bean(ExtensionContext context) {
        return SpringExtension.getApplicationContext(context).getBean(EmbeddedCluster.class);
    }

    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> test, List<ContextConfigurationAttributes> attributes) {
        EmbeddedMoldau wanted = TestContextAnnotationUtils.findMergedAnnotation(test, EmbeddedMoldau.class);
        return wanted == null ? null : new Customizer(wanted);
    }

    /** Equal for equal annotations, so that such tests share a context and its cluster. */
    private record Customizer(EmbeddedMoldau wanted) implements ContextCustomizer {

        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration merged) {
            EmbeddedCluster cluster = MoldauExtension.start(wanted);
            // The first to be registered is the last to be destroyed: the clients close while the brokers run.
            DefaultSingletonBeanRegistry beans = (DefaultSingletonBeanRegistry) context.getBeanFactory();
            beans.registerSingleton(BEAN, cluster);
            beans.registerDisposableBean(BEAN, cluster::close);

            Map<String, Object> properties = new HashMap<>();
            cluster.clientProperties()
                    .forEach((key, value) -> properties.put("spring.kafka.properties[" + key + "]", value));
            properties.remove("spring.kafka.properties[bootstrap.servers]");
            properties.put("spring.kafka.bootstrap-servers", cluster.bootstrapServers());
            // The name under which tests for @EmbeddedKafka look.
            properties.put("spring.embedded.kafka.brokers", cluster.bootstrapServers());
            context.getEnvironment().getPropertySources().addFirst(new MapPropertySource(BEAN, properties));
        }
    }
}
