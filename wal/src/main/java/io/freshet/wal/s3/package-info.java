// SPDX-License-Identifier: Apache-2.0
/** Opening, sealing, reading and freeing WALs of slots with any protocol, and the protocol of the S3 WAL. */
@NullMarked
package io.freshet.wal.s3;

import org.jspecify.annotations.NullMarked;
