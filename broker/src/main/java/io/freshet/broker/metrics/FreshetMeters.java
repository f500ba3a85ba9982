// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.metrics;

import io.freshet.broker.MetricGroup;
import java.util.Arrays;
import java.util.List;

/** Describes the metrics of the server itself. Features declare theirs. */
public final class FreshetMeters {
    private FreshetMeters() {}

    public static List<MetricGroup> all() {
        return Arrays.asList(
                MetricGroup.of("Client requests", """
                        freshet_network_requests_seconds | api | Time from receiving a complete request to sending its response
                        freshet_network_produce_seconds | | Histogram of the time from receiving a produce request to sending its response
                        freshet_network_bytes_in_bytes_total | | Request bytes received
                        freshet_network_bytes_out_bytes_total | | Response bytes sent
                        freshet_network_connections | | Open connections
                        freshet_network_connections_full | | 1 while the broker or a listener has reached max.connections
                        freshet_network_listener_connections | listener | Open connections per listener
                        freshet_network_errors_total | reason | Rejected or broken connections, and failed requests
                        freshet_transactions_reconciled_total | outcome | Hanging transactions that the broker ended because their marker was lost, by outcome: `commit` or `abort`
                        freshet_network_logins_total | outcome | SASL authentications by outcome: `accepted`, `refused`, `renewed`, `renewal_refused` or `expired`
                        freshet_network_throttled_seconds_total | | Time that connections were throttled because their clients exceeded a quota
                        freshet_network_request_queue | | Requests that were read and wait behind earlier requests or for a quota
                        freshet_network_request_memory_bytes | | Memory held by requests that are being read or are awaiting a response
                        freshet_network_response_memory_bytes | | Memory that unsent responses keep alive
                        freshet_network_request_memory_waiting | | Connections waiting for request memory
                        freshet_network_request_memory_wait_seconds | | How long the oldest waiting request has waited for request memory or heap
                        freshet_network_loop_delay_seconds | | Histogram of the event loop scheduling delay
                        freshet_network_loop_idle | | Fraction of time (0 to 1) that the event loops use no CPU
                        freshet_produce_bytes_total | | Record bytes in produce requests
                        freshet_produce_pending | | Produce requests with `acks=all` that wait for the WAL
                        freshet_produce_rejected_total | reason | Batches rejected as invalid
                        freshet_fetch_bytes_total | | Record bytes in fetch responses
                        freshet_fetch_unanswered | | Fetch requests waiting for records
                        """),
                MetricGroup.of("HTTP listeners", """
                        freshet_http_connections | listener | Open connections of `http.listener` or `registry.listener`
                        freshet_http_waiting | listener | Connections whose first request is waiting because the listener is busy
                        freshet_http_rejected_total | listener | Requests that were rejected, and slow connections that were closed, because the listener was busy
                        """),
                MetricGroup.of("TLS and connections between brokers", """
                        freshet_tls_certificate_expiry_seconds | listener | Time until the first certificate of the listener's chain expires; negative afterward
                        freshet_tls_certificate_validity_seconds | listener | Length of that certificate's validity period
                        freshet_tls_renewal_rejected | listener | 1 while the listener keeps its old keys and certificates because the new ones cannot be used
                        freshet_partitions_failing | | Partitions, including those of coordinators, whose requests have failed or hung on this broker for 30 seconds
                        freshet_listeners_misdirected | | Listeners whose advertised address is also another broker's, or leads to another node
                        freshet_disk_free_bytes | directory | Free space on the disk of a directory that this node writes to
                        freshet_disk_size_bytes | directory | Size of that disk; 0 if the directory does not exist
                        freshet_disk_low | directory | 1 while that disk is nearly full
                        freshet_peers_unreachable | | Active brokers that this broker cannot connect to, or that deny its requests
                        """),
                MetricGroup.of("Block WAL", """
                        freshet_wal_used | | Bytes in use in the ring buffer
                        freshet_wal_capacity | | Size of the ring buffer in bytes
                        freshet_wal_pending | | Bytes that are not durable yet
                        freshet_wal_failed | | 1 after a failed write, until a write succeeds
                        freshet_wal_write_seconds | | Latency of a group commit
                        freshet_wal_group_bytes | | Bytes written per group commit
                        freshet_wal_records_total | | Entries written durably
                        freshet_wal_payload_bytes_total | | Payload bytes written durably
                        """),
                MetricGroup.of("S3 WAL", """
                        freshet_wal_s3_used | | Bytes in slots (S3 WAL objects) that are still needed
                        freshet_wal_s3_pending | | Bytes that are not durable yet
                        freshet_wal_s3_inflight | | Slots with a PUT in flight
                        freshet_wal_s3_stalled | | 1 while the WAL is stalled waiting for the object store
                        freshet_wal_s3_failed | | 1 if the WAL has failed permanently
                        freshet_wal_s3_latency_seconds | | Time from the first entry of a batch to its acknowledgement
                        freshet_wal_s3_age_seconds | | Age of a batch when it is closed
                        freshet_wal_s3_put_seconds | | Latency of successful PUT requests
                        freshet_wal_s3_slot_bytes | | Size of a slot
                        freshet_wal_s3_puts_total | | PUT requests for slots, including retries and hedged requests
                        freshet_wal_s3_expedited_total | | Slots written ahead of the request budget because a client waited for them
                        freshet_wal_s3_hedges_total | | Hedged PUT requests, sent because the first request was slow
                        freshet_wal_s3_retries_total | | PUT requests retried after a failure
                        freshet_wal_s3_readbacks_total | | Slots read back to determine their writer
                        freshet_wal_s3_records_total | | Entries written durably
                        freshet_wal_s3_bytes_total | | Slot bytes written durably
                        freshet_wal_s3_takeover_unsealed | | S3 and express WALs of failed brokers that are not sealed yet
                        freshet_wal_s3_takeover_seal_seconds | | Time from detecting a failed broker's WAL to sealing it
                        freshet_wal_s3_takeover_failures_total | | Failed attempts to seal a WAL
                        freshet_wal_s3_sealed_slots_read_total | | Slots read from sealed WALs
                        freshet_wal_s3_sealed_freed_total | | Sealed WALs whose slots were deleted
                        freshet_wal_s3_sealed_retired_total | | Sealed WALs removed from the metadata
                        """),
                MetricGroup.of("Replicated and express WALs", """
                        freshet_wal_express_stores_available | | Stores that receive copies of slots: 3 normally, and at least 2 for writes to succeed
                        freshet_wal_replicas_saturated | | Stores of the replicated WAL whose disks lack IOPS or throughput
                        freshet_wal_replica_disk_bytes | | Disk space that this voter uses for the replicated WAL
                        freshet_wal_replica_limited | resource | 1 while the disk of this node's WAL replica lacks iops or throughput
                        freshet_wal_replica_sync_seconds | | Time that this node's WAL replica takes to write and sync a group of slots
                        freshet_wal_replica_written_bytes_total | | Slot bytes that this node's WAL replica has synced
                        freshet_wal_express_used | | Bytes in slots that are still needed
                        freshet_wal_express_pending | | Bytes that are not durable yet
                        freshet_wal_express_inflight | | Slots with a PUT in flight
                        freshet_wal_express_stalled | | 1 while the WAL is stalled waiting for two of its stores
                        freshet_wal_express_failed | | 1 if the WAL has failed permanently
                        freshet_wal_express_latency_seconds | | Time from the first entry of a batch to its acknowledgement
                        freshet_wal_express_age_seconds | | Age of a batch when it is closed
                        freshet_wal_express_put_seconds | | Latency of successful PUT requests
                        freshet_wal_express_slot_bytes | | Size of a slot
                        freshet_wal_express_puts_total | | PUT requests for slots to all three stores, including retries and hedged requests
                        freshet_wal_express_expedited_total | | Slots written ahead of the request budget because a client waited for them
                        freshet_wal_express_hedges_total | | Hedged PUT requests, sent because the first request was slow
                        freshet_wal_express_retries_total | | PUT requests retried after a failure
                        freshet_wal_express_readbacks_total | | Slots read back to determine their writer
                        freshet_wal_express_records_total | | Entries written durably
                        freshet_wal_express_bytes_total | | Slot bytes written durably, counted once for all copies
                        """),
                MetricGroup.of("WAL stores", """
                        freshet_wal_store_requests_total | store, op, outcome | Requests to a store of `wal.express.uris` or `wal.s3.uri`. They are not included in `freshet_objectstore_*`
                        freshet_wal_store_bytes_total | store, op | Bytes transferred by successful requests
                        freshet_wal_store_latency_seconds | store, op | Request latency
                        freshet_wal_store_retries_total | store, op | Retried requests
                        """),
                MetricGroup.of("Uploads and tail cache", """
                        freshet_storage_overloaded | | 1 while produce requests wait for uploads
                        freshet_storage_append_throttled_total | | Appends rejected because uploads are lagging
                        freshet_storage_tail_bytes | | Acknowledged bytes in the tail cache
                        freshet_storage_tail_uncommitted_bytes | | Bytes in the tail cache that are not yet committed to an object
                        freshet_storage_tail_limit_bytes | | Maximum size of the tail cache
                        freshet_storage_tail_streams | | Open streams
                        freshet_storage_upload_round_seconds | | Duration of an upload round
                        freshet_storage_upload_objects_total | | Objects uploaded
                        freshet_storage_upload_bytes_total | | Bytes uploaded
                        freshet_storage_upload_segments_total | | Segments uploaded
                        freshet_storage_upload_refused_segments_total | | Uploaded segments that the quorum rejected
                        freshet_storage_wal_used | lane | Fraction of a WAL (0 to 1) that is waiting to be uploaded
                        freshet_storage_wal_failed | lane | 1 while a WAL rejects writes
                        freshet_storage_recovery_records_total | | WAL entries recovered at startup
                        freshet_storage_recovery_rejected_total | | WAL entries skipped during recovery because they were not needed
                        freshet_storage_takeover_records_total | | Entries read from the WALs of other brokers
                        freshet_storage_takeover_waits_total | | Partitions whose takeover found no room in the tail cache at first
                        """),
                MetricGroup.of("Object store", """
                        freshet_objectstore_requests_total | op, outcome | Requests to the object store
                        freshet_objectstore_bytes_total | op | Bytes transferred by successful requests
                        freshet_objectstore_latency_seconds | op | Request latency
                        freshet_objectstore_retries_total | op | Retried requests
                        freshet_objectstore_fencing_failed | store | 1 while the store ignores conditional writes, which suspends WAL writes and takeovers in it
                        """),
                MetricGroup.of("Reads", """
                        freshet_storage_read_tail_total | | Reads served from the tail cache
                        freshet_storage_read_segments_total | | Reads served from objects
                        freshet_storage_read_reloads_total | | Reads restarted because an object was replaced
                        freshet_blockcache_hits_total | tier | Block cache hits, in memory or on disk
                        freshet_blockcache_misses_total | | Blocks not found in memory
                        freshet_blockcache_loads_total | | Object store requests that load blocks
                        freshet_blockcache_loaded_bytes_total | | Bytes loaded from the object store
                        freshet_blockcache_evictions_total | | Blocks evicted
                        freshet_blockcache_bytes | | Bytes in use in the block cache
                        freshet_blockcache_reserved_bytes | | Memory allocated for the block cache
                        freshet_blockcache_readahead_bytes | | Bytes that were read ahead and have not been requested yet
                        freshet_indexcache_opens_total | | Object indexes read from the object store
                        freshet_diskcache_on | | 1 while the disk cache is working, 0 after its disk has failed
                        freshet_diskcache_bytes | | Bytes in use in the disk cache
                        freshet_diskcache_written_bytes_total | | Bytes written to the disk cache
                        freshet_diskcache_dropped_total | | Blocks not cached because the disk was too slow
                        freshet_diskcache_damaged_total | | Corrupt blocks read from the disk cache
                        freshet_catchup_rate_bytes | | Current rate limit for catch-up reads, in bytes per second
                        freshet_catchup_delayed_reads_total | | Catch-up reads that were throttled
                        """),
                MetricGroup.of("Retention, compaction and deletion", """
                        freshet_undo_topics | | Deleted topics that can be undeleted. Every broker reports the whole cluster
                        freshet_undo_kept_bytes | kind | Size of those `topics`, and of the deleted `records` that can be restored. Every broker reports the whole cluster
                        freshet_retention_segments_total | | Segments deleted by retention
                        freshet_retention_failures_total | | Failures to apply retention to a partition
                        freshet_compaction_objects | | Objects that contain live data
                        freshet_compaction_objects_bytes | | Total size of the objects that contain live data
                        freshet_compaction_write_amplification | | Bytes rewritten per byte that was produced, or inherited in small segments
                        freshet_compaction_small_segments | | Segments of this broker's partitions that are not yet merged into large ones
                        freshet_compaction_backlog_segments | | Small segments whose merge is overdue. It is 0 while object compaction keeps up
                        freshet_erasure_oldest_age_seconds | | Upper bound of the time for which removed records have stayed in live objects, among those that the last scan found; 0 if it found none
                        freshet_erasure_overdue_seconds | | The part of that time that exceeds `storage.erasure.deadline.ms`
                        freshet_compaction_rounds_total | | Object compaction rounds
                        freshet_compaction_objects_written_total | | Objects written by object compaction
                        freshet_compaction_bytes_written_total | | Bytes written by object compaction
                        freshet_compaction_bytes_rewritten_total | | Bytes of the segments that object compaction merged
                        freshet_compaction_refused_streams_total | | Streams whose compaction result was rejected because they changed concurrently
                        freshet_compaction_failures_total | | Failed object compaction rounds
                        freshet_compaction_corrupt_inputs_total | | Corrupt objects skipped by object compaction
                        freshet_cleaning_dirty_ratio | | Maximum dirty ratio of any partition that uses log compaction
                        freshet_cleaning_quarantined | | Partitions that log compaction skips because of an error
                        freshet_cleaning_passes_total | | Log compaction passes
                        freshet_cleaning_records_read_total | | Records read by log compaction
                        freshet_cleaning_records_removed_total | | Records removed by log compaction
                        freshet_cleaning_bytes_read_total | | Bytes read by log compaction
                        freshet_cleaning_bytes_removed_total | | Bytes removed by log compaction
                        freshet_cleaning_refused_total | | Log compaction results that the quorum rejected
                        freshet_cleaning_failures_total | | Failed log compaction passes
                        freshet_storage_reaper_deleted_total | | Objects deleted
                        freshet_storage_reaper_failed_total | | Failed deletions, which are retried later
                        freshet_storage_staged_bytes | | Bytes of the cluster's data objects that wait for the object store on the disks of nodes
                        freshet_storage_staged_time_left_seconds | | Time until the disks accept no more staged objects, at the rate of the last minute; 0 if they accept none, otherwise infinite if the backlog does not grow
                        freshet_storage_damaged_objects | | Data objects that this broker has found to be missing or damaged, up to 1,000
                        freshet_storage_orphans_deleted_total | | Orphaned objects deleted (objects never committed to the metadata)
                        freshet_storage_orphan_slots_deleted_total | | Orphaned S3 WAL slots deleted
                        """),
                MetricGroup.of("Metadata quorum and partition handover", """
                        freshet_authorizer_failing | | 1 if the authorizer plugin has failed in the last minute, has been blocked for 10 seconds, or cannot load the ACLs
                        freshet_quota_callback_failing | | 1 if the quota callback has failed in the last minute, or has been blocked for 10 seconds
                        freshet_reporters_failed | | The number of metrics reporters that did not start, or have been blocked for a minute
                        freshet_node_ready | | 1 while /readyz returns ok
                        freshet_membership_isolated | | 1 while this broker has released its partitions because it cannot reach the object store or the stores of its WAL
                        freshet_membership_lease_extended | | 1 while this broker has no lease, and serves the partitions on its replicated or S3 WAL without the quorum
                        freshet_membership_lease_held | | 1 while this broker holds the lease to serve its partitions
                        freshet_metadata_applied_offset | | Metadata log offset that this node has applied
                        freshet_metadata_partitions | | Partitions in the cluster
                        freshet_metadata_manifests_kept | | Manifests held by a node that stores only a subset of them
                        freshet_metadata_store_memory_bytes | | Memory used by RocksDB
                        freshet_metadata_segments | | Segments in all manifests; reported by controllers
                        freshet_metadata_deletion_segments | | Segments of deleted topics that the active controller has yet to remove
                        freshet_metadata_commands_total | | Commands accepted
                        freshet_metadata_commands_queued | | Commands waiting in the queue
                        freshet_metadata_rounds_total | | Command batches written
                        freshet_metadata_sessions_revoked_total | | Broker sessions that this controller ended before they expired, because the broker refused connections
                        freshet_metadata_snapshots_total | | Snapshots written
                        freshet_metadata_mirror_active | | 1 on the quorum leader while it writes an asynchronous metadata mirror, otherwise 0
                        freshet_metadata_mirror_delay_seconds | | How long a write to the asynchronous metadata mirror has been due without progress
                        freshet_metadata_mirror_offset | | Offset up to which the metadata log is mirrored to the object store
                        freshet_metadata_mirror_pieces_total | | Mirror segments written
                        freshet_metadata_remote_answered_total | | Commands handled for other nodes
                        freshet_metadata_remote_sent_total | | Commands sent to the quorum leader
                        freshet_metadata_remote_retried_total | | Commands retried
                        freshet_metadata_remote_lost_total | | Commands whose outcome is unknown
                        freshet_metadata_remote_waiting | | Commands waiting for the quorum leader
                        freshet_handover_moved_total | | Partitions handed over to other brokers
                        freshet_handover_parked_seconds | | Time that writes were paused during a handover
                        freshet_handover_unparked_total | | Partitions that stayed on this broker after an aborted handover
                        freshet_handover_indeterminate_total | | Handovers whose outcome was unknown and had to be looked up
                        """));
    }
}
