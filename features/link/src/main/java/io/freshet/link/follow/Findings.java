// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import io.freshet.link.follow.FollowStatus.Finding;
import io.freshet.link.follow.FollowStatus.Subject;
import java.util.ArrayList;
import java.util.List;

/** Collects the problems and notes of one round. Not thread-safe. */
final class Findings {
    final List<Finding> problems = new ArrayList<>();
    final List<Finding> notes = new ArrayList<>();

    void problem(Subject subject, String name, String message) {
        problems.add(new Finding(subject, name, message));
    }

    void note(Subject subject, String name, String message) {
        notes.add(new Finding(subject, name, message));
    }

    /** Runs a step whose failure must not prevent the next one. */
    void attempt(Subject subject, String action, Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            problem(subject, "", "Failed to " + action + ": " + e.getMessage());
        }
    }
}
