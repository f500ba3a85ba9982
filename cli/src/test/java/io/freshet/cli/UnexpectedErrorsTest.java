// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class UnexpectedErrorsTest {
    /** For a check, the exit code 1 means that it has found problems. */
    @ParameterizedTest
    @CsvSource({"table verify --topic t,2", "storage fsck,2", "storage repair,2", "table info,1"})
    void aCheckThatFailsUnexpectedlyCouldNotRun(String command, int code) {
        String[] arguments = command.split(" ");
        StringWriter err = new StringWriter();
        CommandLine line = Freshet.commandLine().setErr(new PrintWriter(err));
        line.setExecutionStrategy(parsed -> {
            throw new CommandLine.ExecutionException(
                    parsed.asCommandLineList().getLast(), "", new IllegalStateException("broken"));
        });

        assertThat(Freshet.execute(line, arguments)).as(err.toString()).isEqualTo(code);
        assertThat(err.toString()).contains("broken");
    }
}
