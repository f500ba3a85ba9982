// SPDX-License-Identifier: Apache-2.0
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.apache.spark.sql.SparkSession;

/**
 * Runs each line of the standard input in a local Spark, with the REST catalog at the given URI under the name {@code freshet}. Prints the
 * rows as JSON lines, and then a line that is {@code done} or starts with {@code failed}.
 */
public final class SparkSql {
    public static void main(String[] arguments) throws IOException {
        PrintStream output = new PrintStream(System.out, false, StandardCharsets.UTF_8);
        System.setOut(System.err);
        try (SparkSession spark = SparkSession.builder()
                .master("local[2]")
                .config("spark.log.level", "WARN")
                .config("spark.ui.enabled", "false")
                .config("spark.driver.host", "127.0.0.1")
                .config("spark.driver.bindAddress", "127.0.0.1")
                .config("spark.sql.shuffle.partitions", "2")
                .config("spark.sql.session.timeZone", "UTC")
                .config("spark.sql.catalog.freshet", "org.apache.iceberg.spark.SparkCatalog")
                .config("spark.sql.catalog.freshet.type", "rest")
                .config("spark.sql.catalog.freshet.uri", arguments[0])
                .config("spark.sql.catalog.freshet.cache-enabled", "false")
                .getOrCreate()) {
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                try {
                    spark.sql(line).toJSON().collectAsList().forEach(output::println);
                    output.println("done");
                } catch (Exception e) {
                    e.printStackTrace();
                    output.println("failed " + e.toString().replace('\n', ' '));
                }
                output.flush();
            }
        }
    }
}
