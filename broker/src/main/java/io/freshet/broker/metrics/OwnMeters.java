// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.metrics;

import java.util.Arrays;
import java.util.List;

/** What the server's own meters mean, for docs/reference/metrics.md. A test fails when a released one is missing here. */
final class OwnMeters {
    private OwnMeters() {}

    /** One meter, or a family that shares a beginning and a meaning. */
    record Meter(String name, String labels, String meaning) {}

    /** One topic of the page. */
    record Part(String title, List<Meter> meters) {}

    private static Part part(String title, String rows) {
        return new Part(
                title,
                rows.lines()
                        .map(row -> row.split("\\|", 3))
                        .map(row -> new Meter(row[0].strip(), row[1].strip(), row[2].strip()))
                        .toList());
    }

    static List<Part> all() {
        return Arrays.asList(
                part("Clients", """
                        freshet_network_requests_seconds | api | from the complete request to the written answer
                        freshet_network_produce_seconds | | the same of produce requests, as a histogram
                        freshet_network_bytes_in_bytes_total | | bytes of requests
                        freshet_network_bytes_out_bytes_total | | bytes of answers
                        freshet_network_connections | | open connections
                        freshet_network_listener_connections | listener | the same by listener
                        freshet_network_errors_total | reason | refused or broken connections, and requests that failed
                        freshet_network_logins_total | outcome | logins by SASL: accepted, refused, renewed, renewal_refused, expired
                        freshet_network_throttled_seconds_total | | pauses of connections whose clients are beyond a quota
                        freshet_network_request_memory_bytes | | bytes of requests that are being read or not answered yet
                        freshet_network_request_memory_waiting | | connections that wait for such memory
                        freshet_network_loop_delay_seconds | | how late event loops come to what is due, as a histogram
                        freshet_network_loop_idle | | share of time, 0 to 1, in which event loops use no CPU
                        freshet_produce_bytes_total | | bytes of records in produce requests
                        freshet_produce_rejected_total | reason | batches refused as not valid
                        freshet_fetch_bytes_total | | bytes of records in answers to fetches
                        freshet_fetch_unanswered | | fetches that wait for records
                        """),
                part("Write-ahead log, block lane", """
                        freshet_wal_used | | bytes of the ring that are still needed
                        freshet_wal_capacity | | bytes of the ring
                        freshet_wal_pending | | bytes that are not durable yet
                        freshet_wal_failed | | 1 after a failed write, until one succeeds
                        freshet_wal_write_seconds | | time to make a group of records durable
                        freshet_wal_group_bytes | | size of a group as it is written
                        freshet_wal_records_total | | entries made durable
                        freshet_wal_payload_bytes_total | | their bytes
                        """),
                part("Write-ahead log, s3 lane", """
                        freshet_wal_s3_used | | bytes of slots that are still needed
                        freshet_wal_s3_pending | | bytes that are not durable yet
                        freshet_wal_s3_inflight | | slots on their way to the store
                        freshet_wal_s3_stalled | | 1 while it waits for the store
                        freshet_wal_s3_failed | | 1 when it can never write again
                        freshet_wal_s3_latency_seconds | | from a batch's first entry to its acknowledgement
                        freshet_wal_s3_age_seconds | | age of a batch when it is closed
                        freshet_wal_s3_put_seconds | | time of a successful put
                        freshet_wal_s3_slot_bytes | | size of a slot
                        freshet_wal_s3_puts_total | | puts of slots, repeated ones too
                        freshet_wal_s3_hedges_total | | puts repeated because the first was slow
                        freshet_wal_s3_retries_total | | puts repeated because the first failed
                        freshet_wal_s3_readbacks_total | | slots read to learn whose they are
                        freshet_wal_s3_records_total | | entries made durable
                        freshet_wal_s3_bytes_total | | bytes of slots made durable
                        freshet_wal_s3_takeover_unsealed | | WALs of brokers that are gone and not sealed yet
                        freshet_wal_s3_takeover_seal_seconds | | from the first sight of such a WAL to its seal
                        freshet_wal_s3_takeover_failures_total | | failed tries to seal one
                        freshet_wal_s3_sealed_slots_read_total | | slots read from sealed WALs
                        freshet_wal_s3_sealed_freed_total | | sealed WALs whose slots were deleted
                        freshet_wal_s3_sealed_retired_total | | sealed WALs that are no longer known
                        """),
                part("Uploads and tail", """
                        freshet_storage_overloaded | | 1 while produce requests wait for uploads
                        freshet_storage_append_throttled_total | | appends refused because uploads lag
                        freshet_storage_tail_bytes | | acknowledged bytes in memory
                        freshet_storage_tail_uncommitted_bytes | | those that are in no object yet
                        freshet_storage_tail_limit_bytes | | the most of them
                        freshet_storage_tail_streams | | streams that are open
                        freshet_storage_upload_round_seconds | | time of one round of uploads
                        freshet_storage_upload_objects_total | | objects written
                        freshet_storage_upload_bytes_total | | their bytes
                        freshet_storage_upload_segments_total | | segments in them
                        freshet_storage_upload_refused_segments_total | | segments that the quorum did not take
                        freshet_storage_wal_used | lane | share of a lane, 0 to 1, that waits for uploads
                        freshet_storage_wal_failed | lane | 1 while a lane refuses writes
                        freshet_storage_recovery_records_total | | WAL entries taken back at the start
                        freshet_storage_recovery_rejected_total | | those that were not needed
                        freshet_storage_takeover_records_total | | entries read from other brokers' WALs
                        freshet_storage_takeover_waits_total | | partitions that waited for the seal of one
                        """),
                part("Object store", """
                        freshet_objectstore_requests_total | op, outcome | requests
                        freshet_objectstore_bytes_total | op | bytes of those that succeeded
                        freshet_objectstore_latency_seconds | op | their time
                        freshet_objectstore_retries_total | op | requests made again
                        """),
                part("Reads", """
                        freshet_storage_read_tail_total | | reads answered from the tail
                        freshet_storage_read_segments_total | | reads from objects
                        freshet_storage_read_reloads_total | | reads that began again because an object was replaced
                        freshet_blockcache_hits_total | tier | blocks found in memory or on the disk
                        freshet_blockcache_misses_total | | blocks that were not in memory
                        freshet_blockcache_loads_total | | requests to the store for blocks
                        freshet_blockcache_loaded_bytes_total | | their bytes
                        freshet_blockcache_evictions_total | | blocks that made room
                        freshet_blockcache_bytes | | bytes in use
                        freshet_blockcache_reserved_bytes | | memory taken for the cache
                        freshet_blockcache_readahead_bytes | | bytes read ahead and not asked for yet
                        freshet_indexcache_opens_total | | indexes of objects read from the store
                        freshet_diskcache_on | | 0 after the cache's disk failed
                        freshet_diskcache_bytes | | bytes in use
                        freshet_diskcache_written_bytes_total | | bytes written
                        freshet_diskcache_dropped_total | | blocks not written because the disk was slow
                        freshet_diskcache_damaged_total | | blocks that were not as they had been written
                        freshet_catchup_rate_bytes | | bytes a second that reads of old data may take now
                        freshet_catchup_delayed_reads_total | | reads of old data that were held back
                        """),
                part("Retention, compaction, deletion", """
                        freshet_retention_segments_total | | segments past their retention
                        freshet_retention_failures_total | | partitions whose retention failed
                        freshet_compaction_objects | | objects with live data
                        freshet_compaction_objects_bytes | | their bytes
                        freshet_compaction_write_amplification | | bytes written in all for each byte uploaded
                        freshet_compaction_rounds_total | | rounds
                        freshet_compaction_objects_written_total | | objects written
                        freshet_compaction_bytes_written_total | | their bytes
                        freshet_compaction_bytes_rewritten_total | | bytes that had been compacted before
                        freshet_compaction_refused_streams_total | | streams that changed meanwhile
                        freshet_compaction_failures_total | | failed rounds
                        freshet_compaction_corrupt_inputs_total | | damaged objects left alone
                        freshet_cleaning_dirty_ratio | | of the partition that needs compaction by key most
                        freshet_cleaning_quarantined | | partitions that cannot be compacted by key
                        freshet_cleaning_passes_total | | passes of compaction by key
                        freshet_cleaning_records_read_total | | records read
                        freshet_cleaning_records_removed_total | | records removed
                        freshet_cleaning_bytes_read_total | | bytes read
                        freshet_cleaning_bytes_removed_total | | bytes removed
                        freshet_cleaning_refused_total | | results that the quorum did not take
                        freshet_cleaning_failures_total | | failed passes
                        freshet_storage_reaper_deleted_total | | objects deleted
                        freshet_storage_reaper_failed_total | | failed deletions, made again later
                        freshet_storage_orphans_deleted_total | | objects deleted that the quorum never heard of
                        freshet_storage_orphan_slots_deleted_total | | the same of WAL slots
                        """),
                part("Quorum", """
                        freshet_membership_lease_held | | 1 while this broker may serve its partitions
                        freshet_metadata_applied_offset | | offset of the metadata log up to which this node is
                        freshet_metadata_partitions | | partitions of the cluster
                        freshet_metadata_manifests_kept | | manifests that a node keeps which keeps only some
                        freshet_metadata_store_memory_bytes | | memory of RocksDB
                        freshet_metadata_commands_total | | commands taken
                        freshet_metadata_commands_queued | | commands that wait
                        freshet_metadata_rounds_total | | batches of commands written
                        freshet_metadata_snapshots_total | | snapshots written
                        freshet_metadata_mirror_offset | | offset up to which the bucket has the log
                        freshet_metadata_mirror_pieces_total | | objects written for that
                        freshet_metadata_remote_answered_total | | commands answered for other nodes
                        freshet_metadata_remote_sent_total | | commands sent to the leader
                        freshet_metadata_remote_retried_total | | commands sent again
                        freshet_metadata_remote_lost_total | | commands whose end is not known
                        freshet_metadata_remote_waiting | | commands that wait for the leader
                        freshet_handover_moved_total | | partitions handed to other brokers
                        freshet_handover_parked_seconds | | for how long their writers waited
                        freshet_handover_unparked_total | | partitions that stayed after all
                        freshet_handover_indeterminate_total | | moves whose end had to be looked up
                        """));
    }
}
