// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.lineage;

/** An OpenLineage run event, and the name of its table. */
@SuppressWarnings("ArrayRecordComponent") // never compared or modified
record Event(String table, byte[] json) {}
