// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.stream;

/**
 * A store that holds the slots of a WAL.
 *
 * @param uri the address that the WAL's owner used; contains no credentials
 * @param mark the random mark that the store held when the owner began to rely on it. A store with another mark or none has lost its
 *     contents. Empty if the owner has not reached the store yet, or has withdrawn it
 */
public record WalStore(String uri, String mark) {
    public boolean isMarked() {
        return !mark.isEmpty();
    }
}
