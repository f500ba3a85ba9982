// SPDX-License-Identifier: Apache-2.0
/** The durable state of the schema registry: a log in the bucket, applied to the metadata quorum. Start with {@code BucketBackedStore}. */
@NullMarked
package io.freshet.schemas.store;

import org.jspecify.annotations.NullMarked;
