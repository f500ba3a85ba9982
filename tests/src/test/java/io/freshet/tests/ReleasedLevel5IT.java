// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

/** The sample of release 0.4.0. */
@Slow.Storage
class ReleasedLevel5IT extends ReleasedBackupContract {
    ReleasedLevel5IT() {
        super("aba9161e", "0y3PtuEZRSmjdvmE_WkZbQ");
    }
}
