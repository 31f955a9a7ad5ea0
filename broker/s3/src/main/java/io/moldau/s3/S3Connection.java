package io.moldau.s3;

import io.moldau.broker.tier.store.StoreLanes;
import io.moldau.broker.tier.store.StoreRequest;
import io.moldau.config.StoreConfig;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/**
 * The SDK's client. A request that ends closes its connections; the SDK's own deadlines would interrupt the thread
 * instead, and so close the segment that it reads. Safe from any thread.
 */
final class S3Connection implements AutoCloseable {
    private static final ThreadLocal<StoreRequest> CURRENT = new ThreadLocal<>();

    private final StoreConfig config;
    private final SdkHttpClient http;
    private final S3Client client;

    /** The store has answered with an error. */
    static final class Refusal extends IOException {
        static final int CONDITION_FAILED = 412;

        private static final long serialVersionUID = 1L;

        final int status;
        final String code;

        Refusal(int status, String code, @Nullable String text, Throwable cause) {
            super(("the store answers " + status + " " + code).strip() + (text == null ? "" : ": " + text), cause);
            this.status = status;
            this.code = code;
        }

        /** A missing bucket has the same status, and so has a proxy that lacks a route. */
        boolean isNoSuchKey() {
            return code.equals("NoSuchKey");
        }
    }

    S3Connection(StoreConfig config) throws IOException {
        this.config = config;
        // A connection for each thread, so that no kind of request waits for another. A silent one is given up in time
        // to try a second.
        Duration silence = Duration.ofMillis(Math.min(Integer.MAX_VALUE, config.timeoutMs() / 2 + 1));
        Apache5HttpClient.Builder sockets = Apache5HttpClient.builder();
        String authorities = options().caLocation();
        if (authorities != null) {
            TrustManager[] trust = trusting(authorities);
            sockets.tlsTrustManagersProvider(() -> trust);
        }
        this.http = sockets.maxConnections(
                        StoreLanes.SMALL_THREADS + config.downloads() + config.uploads() * UploadInParts.THREADS)
                .connectionTimeout(silence.dividedBy(2).plusMillis(1))
                .socketTimeout(silence)
                .expectContinueEnabled(false)
                .tcpKeepAlive(true)
                .build();
        try {
            this.client = builder(settings()).httpClient(new Abortable(http)).build();
        } catch (SdkException e) {
            http.close();
            throw failure(e);
        }
    }

    private static TrustManager[] trusting(String file) throws IOException {
        try (InputStream pem = Files.newInputStream(Path.of(file))) {
            KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
            authorities.load(null, null);
            for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
                authorities.setCertificateEntry("ca-" + authorities.size(), each);
            }
            if (authorities.size() == 0) {
                throw new IOException("it has no certificate");
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(authorities);
            return factory.getTrustManagers();
        } catch (IOException | GeneralSecurityException e) {
            throw new IOException(
                    "moldau.remote.s3.ca.location=" + file + " is no readable file of certificates in PEM: " + e, e);
        }
    }

    private static S3ClientBuilder builder(StoreConfig.S3 settings) {
        S3ClientBuilder builder = S3Client.builder()
                .forcePathStyle(settings.pathStyle())
                .serviceConfiguration(service -> service.chunkedEncodingEnabled(false))
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .overrideConfiguration(client -> client.retryStrategy(AwsRetryStrategy.standardRetryStrategy()));
        if (settings.endpoint() != null) {
            // The SDK would ask the metadata service of a cloud that may not be there.
            builder.endpointOverride(settings.endpoint())
                    .region(SdkSystemSetting.AWS_REGION
                            .getStringValue()
                            .map(Region::of)
                            .orElse(Region.US_EAST_1));
        }
        if (settings.region() != null) {
            builder.region(Region.of(settings.region()));
        }
        StoreConfig.Keys keys = settings.keys();
        if (keys != null) {
            builder.credentialsProvider(StaticCredentialsProvider.create(
                    keys.token() == null
                            ? AwsBasicCredentials.create(keys.id(), keys.secret())
                            : AwsSessionCredentials.create(keys.id(), keys.secret(), keys.token())));
        }
        return settings.md5() ? builder.addPlugin(LegacyMd5Plugin.create()) : builder;
    }

    StoreConfig.S3 settings() {
        return Objects.requireNonNull(config.s3());
    }

    StoreConfig.Options options() {
        return settings().options();
    }

    /** A store repeats the encryption that it applies; some ignore the header. */
    void requireEncrypted(@Nullable String answered) throws IOException {
        String wanted = options().encryption();
        if (wanted != null && !wanted.equals(answered)) {
            throw new IOException("the store does not confirm moldau.remote.s3.encryption=" + wanted);
        }
    }

    String bucket() {
        return settings().bucket();
    }

    /** A key of the store as the bucket knows it. */
    String absolute(String key) {
        return config.path() + key;
    }

    /** The reverse of {@link #absolute}. */
    String relative(String key) throws IOException {
        if (!key.startsWith(config.path())) {
            throw new IOException("the store lists a key that lacks the prefix " + config.path());
        }
        return key.substring(config.path().length());
    }

    /**
     * Makes one call of the SDK, which tries up to three times.
     *
     * @throws Refusal if the store has answered with an error
     */
    <T> T send(StoreRequest request, Function<S3Client, T> call) throws IOException {
        request.requireOpen();
        CURRENT.set(request);
        try {
            return call.apply(client);
        } catch (SdkException e) {
            throw failure(e);
        } finally {
            CURRENT.remove();
        }
    }

    private static IOException failure(SdkException problem) {
        if (problem instanceof AwsServiceException refusal && refusal.awsErrorDetails() != null) {
            AwsErrorDetails details = refusal.awsErrorDetails();
            String code = Objects.requireNonNullElse(details.errorCode(), "");
            return new Refusal(refusal.statusCode(), code, details.errorMessage(), problem);
        }
        return new IOException(SdkReasons.explain(String.valueOf(problem.rawMessage())), problem);
    }

    @Override
    public void close() {
        client.close();
        http.close();
    }

    /** MinIO closes the connection after a condition has failed, without saying so; the next request on it would fail. */
    private record Exchange(ExecutableHttpRequest request) implements ExecutableHttpRequest {
        @Override
        public HttpExecuteResponse call() throws IOException {
            HttpExecuteResponse answer = request.call();
            if (answer.httpResponse().statusCode() != Refusal.CONDITION_FAILED) {
                return answer;
            }
            abort();
            return HttpExecuteResponse.builder().response(answer.httpResponse()).build();
        }

        @Override
        public void abort() {
            request.abort();
        }
    }

    private record Abortable(SdkHttpClient http) implements SdkHttpClient {
        @Override
        public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
            ExecutableHttpRequest prepared = http.prepareRequest(request);
            // Without effect on a connection that is back in the pool.
            Objects.requireNonNull(CURRENT.get()).onEnd(prepared::abort);
            return new Exchange(prepared);
        }

        @Override
        public String clientName() {
            return http.clientName();
        }

        @Override
        public void close() {}
    }
}
