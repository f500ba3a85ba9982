// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.copy;

/** The source's log is not the one that was copied. The message says from where, and what to do. */
final class DivergedException extends RuntimeException {
    DivergedException(long offset, String reason) {
        super(
                "The copy has diverged from the source at offset " + offset + " or earlier: " + reason
                        + ". To keep the copy, run freshet link switch --source-is-lost; to copy the topic again, delete it in this cluster");
    }
}
