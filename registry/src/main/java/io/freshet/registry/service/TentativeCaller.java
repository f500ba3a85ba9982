// SPDX-License-Identifier: Apache-2.0
package io.freshet.registry.service;

import io.freshet.common.registry.RegistryCaller;
import io.freshet.common.registry.RegistryCaller.Action;
import io.freshet.registry.model.ErrorCode;

/** Denies without auditing, for an attempt on a state that may lag. The next attempt audits the denial if it stands. */
record TentativeCaller(RegistryCaller caller) implements RegistryCaller {
    @Override
    public boolean allows(Action action, String subject) {
        return caller.allows(action, subject);
    }

    @Override
    public void require(Action action, String subject) {
        if (!caller.allows(action, subject)) {
            throw ErrorCode.DENIED.because("Denied");
        }
    }

    @Override
    public void requireOperator() {
        caller.requireOperator();
    }

    @Override
    public void audit(String change) {
        caller.audit(change);
    }
}
