// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.operation;

import io.freshet.schemas.api.RegistryCaller;
import io.freshet.schemas.api.RegistryCaller.Action;
import io.freshet.schemas.registry.model.Subject;
import io.freshet.schemas.registry.state.State;
import java.util.ArrayList;
import java.util.List;

/** One attempt to serve a request against one revision. It has no effect unless its transaction is committed. Not thread-safe. */
public final class Attempt {
    private final State state;
    private final RegistryCaller caller;
    private final Checks checks;
    private final List<String> changes = new ArrayList<>();
    private boolean isPartial;

    public Attempt(State state, RegistryCaller caller, Checks checks) {
        this.state = state;
        this.caller = caller;
        this.checks = checks;
    }

    public State state() {
        return state;
    }

    public RegistryCaller caller() {
        return caller;
    }

    Checks checks() {
        return checks;
    }

    public void require(Action action, Subject subject) {
        caller.require(action, subject.toString());
    }

    public boolean mayRead(Subject subject) {
        return caller.allows(Action.READ, subject.toString());
    }

    /** Describes a change for the audit log, which receives it after the commit. */
    public void audit(String change) {
        changes.add(change);
    }

    public List<String> audited() {
        return changes;
    }

    /** Requests another attempt after the commit, because the change does not fit into one. */
    void continueAfterCommit() {
        isPartial = true;
    }

    public boolean isPartial() {
        return isPartial;
    }
}
