// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

/** The sample of release 0.5.0. */
class ReleasedLevel6IT extends ReleasedBackupContract {
    ReleasedLevel6IT() {
        super("a0e76af5", "2XVKfj2OR0y6Z9QE-B8hkQ");
    }
}
