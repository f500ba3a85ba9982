// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupCheckTest {
    @ParameterizedTest
    @CsvSource({
        "source,57,bad,cannot read 3",
        "newest_point,+Inf,bad,newest point of the backup has 3",
        "older_points,57,note,have 3 missing",
        "older_points,1200,bad,20 minutes old"
    })
    void damageIsAProblem(String scope, String age, String level, String text) {
        assertThat(BackupCheck.problemsIn("freshet_backup_damaged_objects{scope=\"" + scope
                        + "\"} 3\nfreshet_backup_age_seconds " + age + "\n"))
                .singleElement()
                .satisfies(problem -> {
                    assertThat(problem.level()).isEqualTo(level);
                    assertThat(problem.what()).contains(text);
                });
    }

    @Test
    void theProcessOfAnEarlierReleaseIsHealthy() {
        assertThat(BackupCheck.problemsIn("freshet_backup_age_seconds 57\n")).isEmpty();
    }
}
