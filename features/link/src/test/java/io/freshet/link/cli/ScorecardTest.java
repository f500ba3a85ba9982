// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.link.cli.CanaryClient.Entry;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScorecardTest {
    private static final List<Entry> TWO = List.of(at(0, 0), at(1, 1));

    private static Entry at(long offset, long value) {
        return new Entry(0, offset, 7, value);
    }

    private static Scorecard ofLog(List<Entry> acknowledged, List<Entry> log) {
        return Scorecard.of(acknowledged, log, log, log, 0);
    }

    @Test
    void equalLogsThatWereReadOncePass() {
        assertThat(Scorecard.of(TWO, TWO, TWO, TWO, 12)).isEqualTo(new Scorecard(true, 2, 0, 0, 0, 0, 0, 0, 12));
    }

    @Test
    void aRehearsalWithoutRecordsFails() {
        assertThat(ofLog(List.of(), List.of()).passed()).isFalse();
    }

    @Test
    void eachFaultInTheLogIsCounted() {
        List<Entry> swapped = List.of(at(0, 1), at(1, 0));

        assertThat(ofLog(TWO, List.of(at(0, 0)))).isEqualTo(new Scorecard(false, 2, 1, 0, 0, 0, 0, 0, 0));
        assertThat(ofLog(TWO, List.of(at(0, 0), at(1, 1), at(2, 1))))
                .isEqualTo(new Scorecard(false, 2, 0, 1, 0, 0, 0, 0, 0));
        assertThat(ofLog(swapped, swapped)).isEqualTo(new Scorecard(false, 2, 0, 0, 1, 0, 0, 0, 0));
    }

    @Test
    void eachFaultAtTheSourceOrInTheGroupIsCounted() {
        List<Entry> one = List.of(at(1, 1));
        List<Entry> again = List.of(at(0, 0), at(1, 1), at(1, 1));

        assertThat(Scorecard.of(TWO, TWO, one, TWO, 0)).isEqualTo(new Scorecard(false, 2, 0, 0, 0, 1, 0, 0, 0));
        assertThat(Scorecard.of(TWO, TWO, TWO, one, 0)).isEqualTo(new Scorecard(false, 2, 0, 0, 0, 0, 1, 0, 0));
        assertThat(Scorecard.of(TWO, TWO, TWO, again, 0)).isEqualTo(new Scorecard(false, 2, 0, 0, 0, 0, 0, 1, 0));
    }
}
