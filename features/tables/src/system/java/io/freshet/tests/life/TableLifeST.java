// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.life;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.freshet.tests.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A few seeds of {@link TableLife}. */
@Slow.Tables
@Timeout(900)
class TableLifeST {
    /** JSON appends with a rewrite and declarations, Protobuf upserts with repairs, and JSON upserts with an erasure. */
    private static final String SEEDS = "2,6,8";

    /** {@code -Dfreshet.life.seeds} lists other seeds. */
    @Test
    void pyIcebergReadsTheRowsOfTheModelAfterEachStep(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws Exception {
        assumeTrue(
                Files.isExecutable(PyIceberg.PYTHON),
                "PyIceberg is not installed: run tests/clients/install-python.sh pyiceberg");
        List<Long> seeds = Stream.of(
                        System.getProperty("freshet.life.seeds", SEEDS).split(","))
                .map(Long::valueOf)
                .toList();
        assertThat(TableLife.run(directory, seeds)).isEmpty();
    }
}
