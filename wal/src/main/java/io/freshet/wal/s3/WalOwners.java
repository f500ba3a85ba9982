// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import java.util.List;

/** The status of broker registrations according to this process's copy of the metadata. Thread-safe. */
public interface WalOwners {
    /** The status of one registration in the quorum. */
    enum Status {
        /** It is the present one and not fenced. */
        ALIVE,
        /** It is the present one and fenced; whether its session is over or never began is not known. */
        FENCED,
        /** It is the present one, and its session goes on, but it has not served yet. */
        STARTING,
        /** The session of the broker's present registration, be it this one or a later, is over for good. */
        LAPSED,
        /** The broker has since re-registered, and the new registration is active. */
        REPLACED_ALIVE,
        /** The broker has since re-registered, and the new registration is fenced. */
        REPLACED_FENCED,
        /** The broker is not registered any more. */
        GONE
    }

    Status status(int brokerId, long brokerEpoch);

    /** Brokers that are registered and not fenced, ascending. */
    List<Integer> alive();
}
