// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables;

import io.freshet.broker.FeatureDefinition;
import io.freshet.broker.FeatureTopicKeys;
import io.freshet.broker.MetricGroup;
import io.freshet.broker.feature.Feature;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.tables.api.TableBrokerKeys;
import io.freshet.tables.cli.TableCommand;
import io.freshet.tables.cli.query.QueryCommand;
import io.freshet.tables.cli.rehearse.RehearseCommand;
import io.freshet.tables.config.CatalogKeys;
import io.freshet.tables.config.LineageKeys;
import io.freshet.tables.config.TableTopicKeys;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;

/** Publishes topics as Iceberg tables. */
public final class TablesDefinition implements FeatureDefinition {

    @Override
    public Feature start(FeatureContext context) {
        return TablesFeature.start(context);
    }

    @Override
    public void defineKeys(ConfigDef keys) {
        TableBrokerKeys.addTo(keys);
        CatalogKeys.addTo(keys);
        LineageKeys.addTo(keys);
    }

    @Override
    public List<Class<?>> commands() {
        return List.of(TableCommand.class, QueryCommand.class, RehearseCommand.class);
    }

    @Override
    public List<String> validate(AbstractConfig config) {
        CatalogKeys.of(config);
        LineageKeys.check(config);
        return List.of();
    }

    @Override
    public Optional<FeatureTopicKeys> topicKeys() {
        return Optional.of(new TableTopicKeys());
    }

    @Override
    public List<MetricGroup> metrics() {
        return List.of(MetricGroup.of("Tables", """
                freshet_table_age_seconds | topic | Maximum time that new records may have been waiting to be published. Alert when it is several times `table.lag.ms`
                freshet_table_append_to_visible_seconds | topic | Histogram, per commit, of the maximum time that a record may have waited since it was appended or since this broker took over the table
                freshet_table_event_to_visible_seconds | topic | Histogram, per commit, of the age of the oldest record, based on its timestamp
                freshet_table_paused | topic | 1 if the table needs operator action or an operator paused it; `freshet table info` shows the reason
                freshet_table_stalled | topic | 1 if the table does not advance although the broker keeps retrying; `freshet table info` shows the reason
                freshet_table_dead_letters | topic | Records that are dead letters instead of rows, until they are repaired or deleted; NaN until the broker has opened the table
                freshet_table_erasure_blocked | topic | 1 if a tag, a branch or `gc.enabled=false` keeps deleted rows beyond `storage.erasure.deadline.ms`; `freshet table info` shows which
                freshet_table_without_publisher | | Tables that no broker publishes, plus those assigned to this broker while its table service cannot start
                freshet_table_rows_total | topic | Rows committed
                freshet_table_skipped_records_total | topic | Records that publishing skipped, for example because of `table.errors=skip`
                freshet_table_commits_total | topic | Commits that added rows or skipped offset gaps
                freshet_table_files_total | topic | Data files and delete files added by commits
                freshet_table_conflicts_total | topic | Commits rejected because another writer had changed the table's offsets
                freshet_table_index_keys | topic | Live keys in the key index of an upsert table
                freshet_table_index_bytes | topic | Size of the key index, on disk and in write buffers
                freshet_table_index_rebuilds_total | topic | Rebuilds of the key index from the whole table, for example after the table moved to this broker
                freshet_table_index_rows_read_total | topic | Rows of data files that the key index has read: those of commits, compactions and rebuilds
                freshet_table_index_rows_remaining | topic | Rows that the key index has to read before the table continues
                freshet_table_failures_total | topic | Failed publishing rounds; the next round resumes from the table's committed offsets
                freshet_table_writers | topic | Writers that contributed to the latest commit
                freshet_table_writer_demand | topic | Writer slots that the table needs to keep `table.lag.ms`, as a fraction. Scale brokers by its sum
                freshet_table_tasks_total | result, topic | Tasks of commits with several writers: `committed`, `dropped` or `failed`
                freshet_table_writing_seconds | topic | Per commit, the time until all writers had completed their data files
                freshet_table_committing_seconds | topic | Per commit, the committer's time from complete data files to the new snapshot
                freshet_table_slots | | Writer slots of this broker, once it has started its table service
                freshet_table_slots_used | | Writer slots in use, for tables of this broker and of others
                freshet_table_slots_waiting | | Tables that wait for a writer slot
                freshet_table_lineage_sent_total | receiver | Lineage events that the `url` or the `topic` has accepted
                freshet_table_lineage_failures_total | receiver | Failed attempts to send a lineage event
                freshet_table_lineage_dropped_total | receiver | Lineage events that were discarded because they were rejected, their retries failed, or the queue was full
                freshet_table_lineage_read_failures_total | | Failed reads of table metadata for lineage events
                """));
    }
}
