// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

/** The sample of release 0.3.0. */
@Slow.Storage
class ReleasedLevel4IT extends ReleasedExpressContract {
    ReleasedLevel4IT() {
        super("b51ef58a", "Uem7f1__SNaQchWObTNWgQ");
    }
}
