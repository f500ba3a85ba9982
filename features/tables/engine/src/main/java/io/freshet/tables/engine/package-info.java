// SPDX-License-Identifier: Apache-2.0
/**
 * A topic as an Apache Iceberg table, exactly once. {@link io.freshet.tables.engine.Publisher} writes it, {@link io.freshet.tables.engine.verify.TableCheck}
 * proves it. The table itself remembers how far it is; no other state is kept. All classes belong to the thread that uses them.
 */
@NullMarked
package io.freshet.tables.engine;

import org.jspecify.annotations.NullMarked;
