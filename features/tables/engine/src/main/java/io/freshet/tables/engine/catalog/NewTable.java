// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.catalog;

import java.util.Map;
import org.apache.iceberg.Schema;

/**
 * How a table begins.
 *
 * @param properties beside those that all tables have
 */
public record NewTable(Schema schema, Map<String, String> properties) {}
