// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.wal.slot.S3WalConfig.Batching;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WalSettingsTest {
    private static final long MIB = 1 << 20;

    private static ServerConfig config(String... keysAndValues) {
        Map<String, String> values = new HashMap<>(Map.of(
                "process.roles", "broker,controller",
                "node.id", "3",
                "controller.listener.names", "CONTROLLER",
                "listeners", "PLAINTEXT://localhost:0,CONTROLLER://localhost:9093",
                "controller.quorum.bootstrap.servers", "localhost:9093",
                "log.dirs", "/somewhere",
                "storage.uri", "s3://main",
                "wal.lanes", "block,s3,express",
                "wal.express.uris", "s3://a, s3://b, s3://c"));
        for (int i = 0; i < keysAndValues.length; i += 2) {
            values.put(keysAndValues[i], keysAndValues[i + 1]);
        }
        return ServerConfig.of(values);
    }

    private static Batching batching(String lane, String... keysAndValues) {
        ServerConfig config = config(keysAndValues);
        return config.wal().pacing(config.kafka(), lane).batching();
    }

    @Test
    void theDefaultCapacitiesShareTheTailCache() {
        WalSettings all = config().wal();
        assertThat(all.s3CapacityBytes()).isEqualTo(128 * MIB);
        assertThat(all.expressCapacityBytes()).isEqualTo(128 * MIB);
        assertThat(config("wal.lanes", "block,express").wal().expressCapacityBytes())
                .isEqualTo(256 * MIB);
        assertThat(config("wal.express.capacity.bytes", "" + 200 * MIB).wal().s3CapacityBytes())
                .isEqualTo(56 * MIB);
        assertThat(config("wal.s3.capacity.bytes", "" + 16 * MIB).wal().expressCapacityBytes())
                .isEqualTo(240 * MIB);
        WalSettings beside = all.beside(800 * MIB, 832 * MIB, true);
        assertThat(beside.s3CapacityBytes() + beside.expressCapacityBytes()).isEqualTo(32 * MIB);
        assertThatThrownBy(() -> config("wal.express.capacity.bytes", "" + 250 * MIB))
                .hasMessageContaining("plus wal.express.capacity.bytes");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "wal.lane|replicated|Remove wal.express.uris, or replace replicated with express",
                "wal.lanes|replicated,s3|Remove wal.express.uris, or replace replicated with express",
                "wal.lanes|replicated,express|lists both replicated and express",
                "wal.express.uris|s3://a,s3://b|lists 2",
                "wal.express.uris|s3://a,s3://b,s3://a?region=eu-west-1|s3://a more than once",
                "wal.express.uris|s3://a,s3://b,s3://main/|overlaps the cluster's object store",
                "wal.express.uris|s3://a,s3://b,s3://c?regoin=x|Invalid wal.express.uris",
                "wal.express.uris|file:///a,file:/b,file://c|relative directory file://c,",
                "wal.s3.uri|s3://main?prefix=wal/x|overlaps the cluster's object store",
                "wal.s3.uri|s3://key:hunter2@a|credentials are not allowed",
                "wal.s3.uri|s3://a?secretKey=hunter2|credentials are not allowed",
                "wal.s3.uri|s3://a?endpoint=http://key:hunter2@localhost:1|credentials",
                "wal.s3.uri|s3://a?endpoint=ftp://key:hunter2@localhost|Invalid wal.s3.uri",
                "wal.express.batch.age.min.ms|30|exceeds wal.express.batch.age.max.ms=20"
            })
    void rejectsUnsuitableSettingsWithoutShowingSecrets(String key, String value, String message) {
        assertThatThrownBy(() -> config(key, value))
                .hasMessageContaining(message)
                .hasMessageNotContaining("hunter2");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"replicated|replicated,s3", "replicated|express,s3", "express|replicated,s3", "express|express,s3"
            })
    void bothNamesSelectTheReplicatedWal(String lane, String lanes) {
        ServerConfig config = config("wal.express.uris", "", "wal.lane", lane, "wal.lanes", lanes);
        assertThat(config.wal().isReplicated()).isTrue();
        assertThat(config.wal().lanes()).containsExactly("express", "s3");
        assertThat(config.wal().defaultLane()).isEqualTo("express");
        assertThat(config.wal().pacing(config.kafka(), "express").batching()).isEqualTo(Batching.IMMEDIATE);
        assertThat(config.kafka().getString("wal.lane")).isEqualTo(lane);
    }

    @Test
    void eitherKeyCompletesTheOtherWithTheSameName() {
        assertThat(WalKeys.completed(Map.of("wal.lane", "replicated"))).containsEntry("wal.lanes", "replicated,s3");
        assertThat(WalKeys.completed(Map.of("wal.lanes", "replicated,s3"))).containsEntry("wal.lane", "replicated");
    }

    @Test
    void theReplicatedCapacityTakesPrecedenceOnlyForTheReplicatedWal() {
        String own = "wal.replicated.capacity.bytes";
        String former = "wal.express.capacity.bytes";
        String uris = "wal.express.uris";
        assertThat(config(uris, "", former, "" + 16 * MIB).wal().expressCapacityBytes())
                .isEqualTo(16 * MIB);
        assertThat(config(uris, "", former, "" + 16 * MIB, own, "" + 32 * MIB)
                        .wal()
                        .expressCapacityBytes())
                .isEqualTo(32 * MIB);
        assertThat(config(former, "" + 16 * MIB, own, "" + 32 * MIB).wal().expressCapacityBytes())
                .isEqualTo(16 * MIB);
        assertThatThrownBy(() -> config(uris, "", own, "" + 250 * MIB)).hasMessageContaining("plus " + own);
    }

    @Test
    void storesMayShareABucketNameOrABucket() {
        String uris = "s3://w?endpoint=http://localhost:1,s3://w?endpoint=http://localhost:2,s3://main?prefix=fast";
        assertThat(config("wal.express.uris", uris).wal().urisOf("express")).hasSize(3);
    }

    @Test
    void warnsIfDirectoryBucketsShareAZone() {
        String two = "s3://a--use1-az4--x-s3,s3://b--use1-az5--x-s3,";
        assertThat(zoneWarning(two + "s3://c--d--use1-az4--x-s3?prefix=p"))
                .contains("2 directory buckets in zone use1-az4");
        assertThat(zoneWarning(two + "s3://a--use1-az6--x-s3")).isEmpty();
        assertThat(zoneWarning("s3://a,s3://b,s3://c")).isEmpty();
    }

    private String zoneWarning(String uris) {
        return config("wal.express.uris", uris).wal().uris().sharedZoneWarning().orElse("");
    }

    @Test
    void pacingFollowsTheStoreUnlessKeysAreSet() {
        String directoryBucket = "s3://wal--use1-az4--x-s3?prefix=p";
        assertThat(batching("express")).isEqualTo(Batching.FAST);
        assertThat(batching("s3", "wal.s3.uri", "s3://wal")).isEqualTo(Batching.DEFAULT);
        assertThat(batching("s3", "wal.s3.uri", directoryBucket)).isEqualTo(Batching.FAST);
        assertThat(batching("s3", "wal.s3.uri", directoryBucket, "wal.s3.pacing", "standard"))
                .isEqualTo(Batching.DEFAULT);
        Batching mixed = batching("s3", "wal.s3.pacing", "fast", "wal.s3.batch.age.max.ms", "50");
        assertThat(mixed.maxAgeMs()).isEqualTo(50);
        assertThat(mixed.maxBytes()).isEqualTo(Batching.FAST.maxBytes());
        assertThat(mixed.putsPerSecond()).isEqualTo(20);
    }

    @Test
    void theRequestBudgetFollowsTheLingerTimeUnlessItIsSet() {
        assertThat(batching("s3", "wal.s3.batch.age.max.ms", "500"))
                .isEqualTo(new Batching(8 << 20, 5, 500, 100, 2, 8));
        assertThat(batching("s3", "wal.s3.batch.age.max.ms", "50")).isEqualTo(new Batching(8 << 20, 5, 50, 100, 20, 8));
        assertThat(batching("s3", "wal.s3.batch.age.max.ms", "500", "wal.s3.puts.per.second", "7")
                        .putsPerSecond())
                .isEqualTo(7);
    }

    @Test
    void earlierWalsNeedAnS3WalOnlyIfNoExpressWalSealsThem() {
        assertThat(config("wal.lanes", "block").wal().opensS3(true)).isTrue();
        assertThat(config("wal.lanes", "block,express").wal().opensS3(true)).isFalse();
    }
}
