package io.moldau.config;

import java.net.URI;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Where the bucket of tiered storage is, and how a broker reaches it. Immutable.
 *
 * @param url as configured; it has no credentials
 * @param path of {@code file://}, the directory; of {@code s3://}, the prefix of all keys: empty, or with a final slash
 * @param s3 null for {@code file://}
 * @param timeoutMs how long a request may make no progress
 * @param downloads how many run at once
 * @param uploads how many run at once
 */
public record StoreConfig(String url, String path, @Nullable S3 s3, long timeoutMs, int downloads, int uploads) {
    private static final Pattern S3_URL =
            Pattern.compile("s3://([A-Za-z0-9][\\w.-]{1,253}[A-Za-z0-9])((?:/(?!\\.\\.?(?:/|$))[\\w.=+!-]+)*+)/?");
    private static final int MAX_URL = 500;
    private static final String READERS = "remote.log.reader.threads";
    private static final String COPIERS = "remote.log.manager.copier.thread.pool.size";
    private static final String ENDPOINT = "moldau.remote.s3.endpoint";
    private static final String KEY_ID = "moldau.remote.s3.access.key.id";
    private static final String SECRET = "moldau.remote.s3.secret.access.key";
    private static final String TOKEN = "moldau.remote.s3.session.token";
    private static final String CA = "moldau.remote.s3.ca.location";
    private static final String ENCRYPTION = "moldau.remote.s3.encryption";
    private static final String KMS_KEY = "moldau.remote.s3.kms.key.id";
    private static final String CLASS = "moldau.remote.s3.storage.class";

    /**
     * The settings {@code moldau.remote.s3.*}. What is null, the SDK finds.
     *
     * @param md5 whether the store gets MD5 sums instead of CRC32C
     */
    public record S3(
            String bucket,
            @Nullable URI endpoint,
            @Nullable String region,
            boolean pathStyle,
            @Nullable Keys keys,
            boolean md5,
            int partBytes,
            Options options) {

        /** Without further options. */
        public S3(
                String bucket,
                @Nullable URI endpoint,
                @Nullable String region,
                boolean pathStyle,
                @Nullable Keys keys,
                boolean md5,
                int partBytes) {
            this(bucket, endpoint, region, pathStyle, keys, md5, partBytes, new Options(null, null, null, null));
        }
    }

    /**
     * What some stores need. Each is null if it is not set.
     *
     * @param caLocation a file in PEM with the only certificate authorities that are trusted for the store
     * @param encryption the value of {@code x-amz-server-side-encryption} for every object
     * @param storageClass of the objects that are uploaded from files
     */
    public record Options(
            @Nullable String caLocation,
            @Nullable String encryption,
            @Nullable String kmsKeyId,
            @Nullable String storageClass) {}

    /** Static credentials; {@code token} is null unless they are those of a session. */
    public record Keys(String id, String secret, @Nullable String token) {

        /** Without a session token. */
        public Keys(String id, String secret) {
            this(id, secret, null);
        }

        @Override
        public String toString() {
            return id;
        }
    }

    /**
     * Reads a broker's settings.
     *
     * @throws ConfigException if the address is missing or malformed, or the settings of S3 contradict each other
     */
    public static StoreConfig of(Settings settings) {
        String url = settings.getString(RemoteConfig.URL);
        if (url.isEmpty()) {
            throw new ConfigException(RemoteConfig.ENABLE + "=true needs " + RemoteConfig.URL
                    + ": s3://bucket/prefix, or file:///directory");
        }
        Matcher s3 = S3_URL.matcher(url);
        boolean isS3 = url.length() <= MAX_URL && s3.matches();
        int copiers = settings.getInt(COPIERS);
        return new StoreConfig(
                url,
                isS3 ? (s3.group(2) + "/").substring(1) : directory(url),
                isS3 ? s3(s3.group(1), settings) : null,
                settings.getLong("moldau.remote.request.timeout.ms"),
                settings.isSet(READERS) ? settings.getInt(READERS) : 32,
                copiers > 0 ? copiers : 4);
    }

    private static String directory(String url) {
        URI uri = plain(url.replace(" ", "%20"));
        if (uri == null || !url.startsWith("file:///") || uri.getPath().length() < 2 || url.contains("%00")) {
            throw new ConfigException(show(RemoteConfig.URL, url) + ": must be s3://bucket/prefix, with a prefix of"
                    + " letters, digits and . _ - = + ! /, or file:///directory with three slashes");
        }
        return uri.getPath();
    }

    private static S3 s3(String bucket, Settings settings) {
        String id = text(settings, KEY_ID);
        String secret = text(settings, SECRET);
        if ((id == null) != (secret == null)) {
            throw new ConfigException(KEY_ID + " and " + SECRET + ": set both, or neither");
        }
        String token = text(settings, TOKEN);
        if (token != null && id == null) {
            throw new ConfigException(TOKEN + ": needs " + KEY_ID + " and " + SECRET);
        }
        URI endpoint = endpoint(text(settings, ENDPOINT));
        String pathStyle = text(settings, "moldau.remote.s3.path.style");
        return new S3(
                bucket,
                endpoint,
                text(settings, "moldau.remote.s3.region"),
                pathStyle == null ? endpoint != null : Boolean.parseBoolean(pathStyle),
                id == null || secret == null ? null : new Keys(id, secret, token),
                settings.getString("moldau.remote.s3.checksum").equals("md5"),
                settings.getInt("moldau.remote.s3.part.bytes"),
                options(settings, endpoint));
    }

    private static Options options(Settings settings, @Nullable URI endpoint) {
        Options options = new Options(
                text(settings, CA), text(settings, ENCRYPTION), text(settings, KMS_KEY), text(settings, CLASS));
        if (options.caLocation() != null
                && endpoint != null
                && endpoint.getScheme().equals("http")) {
            throw new ConfigException(CA + ": needs an " + ENDPOINT + " with https");
        } else if (options.kmsKeyId() != null
                && !String.valueOf(options.encryption()).startsWith("aws:kms")) {
            throw new ConfigException(KMS_KEY + ": needs " + ENCRYPTION + "=aws:kms or aws:kms:dsse");
        } else if (String.valueOf(options.storageClass()).matches("GLACIER|DEEP_ARCHIVE")) {
            throw new ConfigException(CLASS + "=" + options.storageClass()
                    + ": no consumer could read such objects; GLACIER_IR can be read");
        }
        return options;
    }

    private static @Nullable URI endpoint(@Nullable String text) {
        if (text == null) {
            return null;
        }
        URI uri = plain(text);
        if (uri == null || uri.getHost() == null || !(text.startsWith("http://") || text.startsWith("https://"))) {
            throw new ConfigException(
                    show(ENDPOINT, text) + ": must be https://host or http://host, perhaps with a port");
        }
        return uri;
    }

    /** Null if it is malformed, or has more than a scheme, a host, a port and a path. */
    private static @Nullable URI plain(String text) {
        try {
            URI uri = URI.create(text);
            return uri.getUserInfo() == null && uri.getQuery() == null && uri.getFragment() == null ? uri : null;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** Without a value that may have credentials in it. */
    private static String show(String key, String value) {
        return value.contains("@") || value.contains("?") || value.length() > MAX_URL ? key : key + "=" + value;
    }

    private static @Nullable String text(Settings settings, String key) {
        String value = settings.findString(key);
        return value == null || value.isEmpty() ? null : value;
    }
}
