// SPDX-License-Identifier: Apache-2.0
package io.freshet.command.rehearsal;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The shell command of {@code --kill-with}. */
public record KillCommand(String command) {
    public static final String HELP =
            "A shell command that kills the broker whose ID is in the environment variable FRESHET_BROKER."
                    + " Without this option, no broker is killed.";

    private static final String BROKER = "FRESHET_BROKER";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Runs the command, and waits until it exits. A failure is an {@link Outcome}. */
    public void kill(int broker) {
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        shell.environment().put(BROKER, Integer.toString(broker));
        try {
            Process process = shell.start();
            if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw Outcome.failed("the --kill-with command did not exit within " + TIMEOUT.toSeconds() + " s");
            }
            if (process.exitValue() != 0) {
                throw Outcome.failed("the --kill-with command exited with code " + process.exitValue());
            }
        } catch (IOException e) {
            throw Outcome.failed("cannot run the --kill-with command: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Outcome.failed("interrupted while waiting for the --kill-with command");
        }
    }
}
