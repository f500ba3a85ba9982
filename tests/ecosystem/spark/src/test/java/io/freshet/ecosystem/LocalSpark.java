// SPDX-License-Identifier: Apache-2.0
package io.freshet.ecosystem;

import io.freshet.tests.kit.FreshetProcess;
import java.nio.file.Path;
import org.apache.spark.sql.SparkSession;

/** Spark in this process, with the brokers' catalog under the name {@code freshet}. */
final class LocalSpark {
    private LocalSpark() {}

    static SparkSession start(FreshetProcess brokers, Path directory) {
        SparkSession spark = SparkSession.builder()
                .master("local[2]")
                .config("spark.ui.enabled", "false")
                .config("spark.driver.host", "127.0.0.1")
                .config("spark.driver.bindAddress", "127.0.0.1")
                .config("spark.sql.shuffle.partitions", "2")
                .config("spark.sql.session.timeZone", "UTC")
                .config("spark.sql.warehouse.dir", directory.toString())
                .config("spark.sql.catalog.freshet", "org.apache.iceberg.spark.SparkCatalog")
                .config("spark.sql.catalog.freshet.type", "rest")
                .config("spark.sql.catalog.freshet.uri", "http://" + brokers.http() + "/iceberg")
                .config("spark.sql.catalog.freshet.cache-enabled", "false")
                .getOrCreate();
        spark.sparkContext().setLogLevel("WARN");
        return spark;
    }
}
