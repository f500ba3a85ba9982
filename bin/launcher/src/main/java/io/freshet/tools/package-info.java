// SPDX-License-Identifier: Apache-2.0
/** Launchers for Kafka's command line tools. They run on the tools' class path and use no other Freshet module. */
@NullMarked
package io.freshet.tools;

import org.jspecify.annotations.NullMarked;
