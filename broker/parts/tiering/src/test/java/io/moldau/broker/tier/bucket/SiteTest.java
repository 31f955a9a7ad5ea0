package io.moldau.broker.tier.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SiteTest {
    private static final Site FIRST = new Site(1, "s3://b", "b1", "zk", List.of("/a", "/b"));
    private static final Site SECOND = new Site(2, "s3://b", "b2", "zk", List.of("/a", "/b"));

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a restart,              1, s3://b, b1, zk,    /a /b, true",
        "one new disk,           1, s3://b, b1, zk,    /a /c, true",
        "a moved bucket,         1, s3://c, b1, zk,    /a /b, true",
        "a copy with an alias,   1, s3://c, c1, other, /c,    false",
        "a new address,          1, s3://b, c1, zk,    /a /b, false",
        "a new store,            1, s3://b, b1, other, /a /b, false",
        "new paths,              1, s3://b, b1, zk,    /c,    false",
        "a copy on another host, 1, s3://b, c1, other, /a /b, false",
        "a copy on this host,    1, s3://b, b1, other, /c,    false",
        "a new broker,           3, s3://b, b3, zk,    /a /b, false"
    })
    void continuesTheCluster(
            String name, int id, String bucket, String address, String store, String dirs, boolean continues) {
        var site = new Site(id, bucket, address, store, List.of(dirs.split(" ")));

        assertThat(site.continues(List.of(FIRST))).isEqualTo(continues);
        assertThat(site.continues(List.of(FIRST, SECOND))).isEqualTo(continues);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "dev on other ports,     file:///a%20b/bucket, localhost, /a b/logs, true",
        "a copy of its logs,     file:///a%20b/bucket, localhost, /a b/copy, false",
        "maybe another machine,  file:///a%20b/bucket, one,       /a b/logs, false",
        "a shared volume,        file:///mnt/bucket,   localhost, /a b/logs, false",
        "a store on the network, s3://b/a%20b/bucket,  localhost, /a b/logs, false"
    })
    void onlyAClusterInOneDirectoryMayChangeItsPorts(
            String name, String bucket, String host, String dir, boolean continues) {
        var before = new Site(1, bucket, host + ":1", "voter at 1", List.of("/a b/logs"));
        var site = new Site(1, bucket, host + ":2", "voter at 2", List.of(dir));

        assertThat(site.continues(List.of(before, SECOND))).isEqualTo(continues);
    }

    @ParameterizedTest
    @CsvSource({"file:///copy/bucket", "file:///mnt/bucket", "file:///dev/bucket"})
    void aCopyOfADirectoryMayShareTheBucketUnderAnyName(String bucket) {
        var before = new Site(1, "file:///dev/bucket", "localhost:1", "voter at 1", List.of("/dev/logs"));
        var copy = new Site(1, bucket, "localhost:2", "voter at 2", List.of("/copy/logs"));

        assertThat(copy.continues(List.of(before))).isFalse();
    }
}
