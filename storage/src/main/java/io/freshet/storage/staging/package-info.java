// SPDX-License-Identifier: Apache-2.0
/** Keeps data objects on the disks of nodes while the object store is unavailable; see storage/design/staging.md. Nothing blocks. */
@NullMarked
package io.freshet.storage.staging;

import org.jspecify.annotations.NullMarked;
