// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.api;

/** The sender of one request to the schema registry, and its permissions. Subjects include their context. Calls do not block. */
public interface RegistryCaller {
    /** The broker itself, for example when it reads the schemas of a table. */
    RegistryCaller BROKER = new RegistryCaller() {
        @Override
        public boolean allows(Action action, String subject) {
            return true;
        }

        @Override
        public void require(Action action, String subject) {}

        @Override
        public void requireOperator() {}

        @Override
        public void audit(String change) {}
    };

    /** What is done to a subject. */
    enum Action {
        /** Reading its schemas, versions, configuration or mode; checking compatibility. */
        READ,
        /** Registering a schema that it already has, or a first version without metadata and rules. */
        REGISTER,
        /** Registering any other version, which constrains later ones. Required in addition to {@link #REGISTER}. */
        EVOLVE,
        /** Changing its configuration or mode. */
        CONFIGURE,
        DELETE
    }

    /** For filtering lists. A denial is not audited. */
    boolean allows(Action action, String subject);

    /** @throws io.freshet.common.FreshetException DENIED unless the action is allowed */
    void require(Action action, String subject);

    /**
     * For changes that affect other subjects: the configuration or mode of a context or of the registry, and explicit IDs.
     *
     * @throws io.freshet.common.FreshetException DENIED unless the sender may make them
     */
    void requireOperator();

    /** Records a committed change in the audit log. */
    void audit(String change);
}
