// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.copy;

/** The source's log has diverged from the copy. The message contains the point of divergence and the remedy. */
final class DivergedException extends RuntimeException {
    DivergedException(long offset, String reason) {
        super(
                "The copy has diverged from the source at offset " + offset + " or earlier: " + reason
                        + ". To keep the copy, run freshet link switch --source-is-lost; to copy the topic again, delete it in this cluster");
    }
}
