// SPDX-License-Identifier: Apache-2.0
/** What all calls between nodes share: the list of protocols, the codec, the error codes and the send loop. */
@NullMarked
package io.freshet.rpc;

import org.jspecify.annotations.NullMarked;
