// SPDX-License-Identifier: Apache-2.0
package io.freshet.command.output;

import static io.freshet.command.output.TextTable.left;
import static io.freshet.command.output.TextTable.right;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class TextTableTest {
    private final TextTable table = new TextTable(left("TOPIC"), right("ROWS"), left("STATE"));

    @Test
    void columnsAreAsWideAsTheirWidestCell() {
        table.row("payments", 7, "paused");
        table.row("a", 123_456L, "new");

        assertThat(table.takeLines())
                .containsExactly("TOPIC       ROWS  STATE", "payments       7  paused", "a         123456  new");
    }

    @Test
    void anEmptyTablePrintsItsHeaders() {
        assertThat(table.takeLines()).containsExactly("TOPIC  ROWS  STATE");
    }

    @Test
    void emptyHeadersAreNotPrinted() {
        TextTable plain = new TextTable(right(""), left(""));
        plain.row(1, "one");
        plain.row(10, "ten");

        assertThat(plain.takeLines()).containsExactly(" 1  one", "10  ten");
    }

    @Test
    void emptyCellsKeepTheirPlaceAndLeaveNoTrailingPadding() {
        table.row("", "", "x");
        table.row("a", "", "");
        table.row("b");
        table.row("c", 1, "kept ");

        assertThat(table.takeLines())
                .containsExactly("TOPIC  ROWS  STATE", "             x", "a", "b", "c         1  kept ");
    }

    @Test
    void controlCharactersDoNotBreakRows() {
        table.row("a\r\nb", 1, "\t\u001b[2J\u007f\u009b");
        table.note("x\ny");

        assertThat(table.takeLines())
                .containsExactly(
                        "TOPIC  ROWS  STATE", "a\u240d\u240ab      1  \u2409\u241b[2J\u2421\ufffd", "  x\u240ay");
    }

    @Test
    void widthsCountCodePoints() {
        table.row("\ud835\udd38", 1);

        assertThat(table.takeLines()).last().isEqualTo("\ud835\udd38         1");
    }

    @Test
    void notesDoNotWidenColumns() {
        table.row("a", 1, "paused");
        table.note("an operator paused this table");

        assertThat(table.takeLines())
                .containsExactly("TOPIC  ROWS  STATE", "a         1  paused", "  an operator paused this table");
    }

    @Test
    void laterRowsKeepTheWidthsAndAreNotTruncated() {
        TextTable steps = new TextTable(left("STEP").withMinWidth(6), left("RESULT"));
        assertThat(steps.takeLines()).containsExactly("STEP    RESULT");

        steps.row("a long step", "held");
        steps.row("short", "held");

        assertThat(steps.takeLines()).containsExactly("a long step  held", "short   held");
        assertThat(steps.takeLines()).isEmpty();
    }

    @Test
    void aRowWithTooManyCellsIsRejected() {
        assertThatThrownBy(() -> table.row(1, 2, 3, 4))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("4 cells");
    }
}
