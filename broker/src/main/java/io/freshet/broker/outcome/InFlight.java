// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.outcome;

/** A request or a read that has not completed. */
interface InFlight {
    /** Records that it hangs, if it is overdue. Returns whether to keep checking. */
    boolean check(long nowNs);
}
