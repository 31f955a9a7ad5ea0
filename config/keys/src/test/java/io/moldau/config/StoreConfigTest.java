package io.moldau.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StoreConfigTest {
    private static StoreConfig of(String url, String... s3KeysAndValues) {
        Map<String, String> properties = new HashMap<>(Map.of(RemoteConfig.URL, url));
        for (int i = 0; i < s3KeysAndValues.length; i += 2) {
            properties.put("moldau.remote.s3." + s3KeysAndValues[i], s3KeysAndValues[i + 1]);
        }
        return StoreConfig.of(BrokerConfig.of(properties).settings());
    }

    private static StoreConfig.S3 s3(String... keysAndValues) {
        return Objects.requireNonNull(of("s3://logs", keysAndValues).s3());
    }

    @ParameterizedTest
    @CsvSource({
        "s3://logs,''",
        "s3://logs/,''",
        "s3://logs/a/b,a/b/",
        "s3://logs/a/,a/",
        "file:///mnt/my bucket,/mnt/my bucket",
        "file:///mnt/my%20bucket/,/mnt/my bucket/"
    })
    void findsThePath(String url, String path) {
        assertThat(of(url).path()).isEqualTo(path);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/mnt/b",
                "file://mnt/b",
                "file:b",
                "file:///",
                "gs://logs",
                "s3://",
                "s3://logs//a",
                "s3://logs/../a"
            })
    void refuses(String url) {
        assertThatThrownBy(() -> of(url)).hasMessageStartingWith("moldau.remote.url=" + url + ": must be s3://");
    }

    @Test
    void saysWhatIsMissing() {
        assertThatThrownBy(() -> of("")).hasMessageContaining("needs moldau.remote.url");
        assertThatThrownBy(() -> s3("access.key.id", "id")).hasMessageContaining("set both");
        assertThatThrownBy(() -> s3("endpoint", "store:9000")).hasMessageContaining("must be https://");
    }

    @Test
    void refusesOptionsThatCouldNotWork() {
        assertThatThrownBy(() -> s3("session.token", "t")).hasMessageContaining("needs moldau.remote.s3.access.key.id");
        assertThatThrownBy(() -> s3("kms.key.id", "k", "encryption", "AES256")).hasMessageContaining("aws:kms");
        assertThatThrownBy(() -> s3("storage.class", "GLACIER")).hasMessageContaining("no consumer could read");
        assertThatThrownBy(() -> s3("ca.location", "ca.pem", "endpoint", "http://store"))
                .hasMessageContaining("https");
        assertThat(s3(
                                "ca.location",
                                "ca.pem",
                                "encryption",
                                "aws:kms",
                                "kms.key.id",
                                "k",
                                "storage.class",
                                "GLACIER_IR")
                        .options())
                .isEqualTo(new StoreConfig.Options("ca.pem", "aws:kms", "k", "GLACIER_IR"));
    }

    @Test
    void showsNoSecret() {
        assertThatThrownBy(() -> of("s3://id:hidden@logs")).hasMessageNotContaining("hidden");
        assertThatThrownBy(() -> s3("endpoint", "http://id:hidden@store")).hasMessageNotContaining("hidden");
        assertThat(s3("access.key.id", "id", "secret.access.key", "hidden", "session.token", "hidden")
                        .toString())
                .doesNotContain("hidden");
    }

    @Test
    void anEndpointHasTheBucketInThePathByDefault() {
        assertThat(s3().pathStyle()).isFalse();
        assertThat(s3("endpoint", "https://store").pathStyle()).isTrue();
        assertThat(s3("endpoint", "https://store", "path.style", "false").pathStyle())
                .isFalse();
    }
}
