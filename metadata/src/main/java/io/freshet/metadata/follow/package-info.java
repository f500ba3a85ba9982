// SPDX-License-Identifier: Apache-2.0
/**
 * The partial state of an observer: the manifests of the streams that its broker leads. They are fetched from the quorum leader when the
 * broker gains leadership and discarded after it loses it. Confined to the metadata thread.
 */
@NullMarked
package io.freshet.metadata.follow;

import org.jspecify.annotations.NullMarked;
