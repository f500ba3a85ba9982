// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.service;

import io.freshet.schemas.api.RegistryCaller;
import io.freshet.schemas.api.RegistryCaller.Action;
import io.freshet.schemas.registry.model.ErrorCode;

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
